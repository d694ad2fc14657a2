import { Wizard, type WizardProps } from '@patternfly/react-core';

/** On a phone, PatternFly's fixed label for the step menu hides the name of the current step from screen readers. */
const exposeStepName = (wrapper: HTMLElement | null) =>
  wrapper?.querySelector('.pf-v6-c-wizard__toggle')?.removeAttribute('aria-label');

export const StepWizard = (props: Pick<WizardProps, 'children' | 'onClose' | 'onSave'>) => (
  <div ref={exposeStepName} className="sr-wizard">
    <Wizard navAriaLabel="Steps" {...props} />
  </div>
);
