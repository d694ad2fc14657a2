import { Wizard, type WizardProps } from '@patternfly/react-core';
import { UnsavedInput } from './UnsavedInput';

/** On a phone, PatternFly's fixed label for the step menu hides the name of the current step from screen readers. */
const exposeStepName = (wrapper: HTMLElement | null) =>
  wrapper?.querySelector('.pf-v6-c-wizard__toggle')?.removeAttribute('aria-label');

export const StepWizard = ({
  hasUnsavedInput,
  ...props
}: Pick<WizardProps, 'children' | 'onClose' | 'onSave'> & { hasUnsavedInput: boolean }) => (
  <div ref={exposeStepName} className="sr-wizard">
    {hasUnsavedInput && <UnsavedInput />}
    <Wizard navAriaLabel="Steps" {...props} />
  </div>
);
