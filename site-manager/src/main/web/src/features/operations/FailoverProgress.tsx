import { Content, ProgressStep, ProgressStepper } from '@patternfly/react-core';
import { useId } from 'react';
import { objects } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import { ActionButton } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { InProgressIcon } from '../../components/icons';
import { useDenial, useDeployment, useNow } from '../../feed/context';
import { duration } from '../../lib/format';
import { command } from '../../lib/shell';
import {
  type Failover,
  type FailoverVm,
  isOpen,
  STEP_NAMES,
  stepCaveat,
  stepSeconds,
  stepsOf,
} from '../../model/failover';
import type { Verdict } from '../../model/status';

export function FailoverSteps({ failover }: { failover: Failover }) {
  const id = useId();
  const now = useNow(isOpen(failover) && 500);
  const steps = stepsOf(failover);
  // A failover that did not complete stopped at its last step before any rollback.
  const stoppedAt =
    failover.state === 'completed' || (isOpen(failover) && failover.step !== 'RollingBack')
      ? undefined
      : steps.filter((step) => step !== 'RollingBack').at(-1);
  if (!steps.length) return null;
  return (
    <ProgressStepper aria-label={`Steps of ${failover.group}`} isCenterAligned className="sr-steps">
      {steps.map((step) => {
        const seconds = stepSeconds(failover, step, now);
        const isCurrent = isOpen(failover) && failover.step === step;
        const caveat = isCurrent ? undefined : stepCaveat(failover, step);
        const variant = isCurrent
          ? 'info'
          : step === stoppedAt
            ? 'danger'
            : seconds === undefined
              ? 'pending'
              : step === 'RollingBack' || caveat
                ? 'warning'
                : 'success';
        return (
          <ProgressStep
            key={step}
            id={id + step}
            titleId={`${id}${step}-title`}
            variant={variant}
            isCurrent={isCurrent}
            icon={isCurrent ? <InProgressIcon /> : undefined}
            aria-label={
              {
                info: 'Current step',
                danger: 'Stopped',
                pending: 'Pending',
                warning: caveat ?? 'Done',
                success: 'Done',
              }[variant]
            }
            description={seconds === undefined ? undefined : (caveat ?? duration(seconds))}
          >
            {STEP_NAMES[step]}
          </ProgressStep>
        );
      })}
    </ProgressStepper>
  );
}

export function vmVerdict({ state, cluster }: FailoverVm, { to }: Failover): Verdict {
  if (state === 'LeftBehind') return { tone: 'danger', label: 'Not recovered' };
  const label = `${state} on ${cluster}`;
  return {
    label,
    tone:
      state === 'Running' && cluster === to
        ? 'success'
        : /^(Starting|Stopping|Waiting)$/.test(state)
          ? 'progress'
          : 'neutral',
  };
}

export function CancelButton({ failover }: { failover: Failover }) {
  const { name } = useDeployment();
  const { open } = useDialog();
  const denial = useDenial()('cancel');
  if (!isOpen(failover)) return null;
  const dialog = (
    <ActionDialog
      title={`Cancel the failover of ${failover.group}?`}
      submitLabel="Cancel and roll back"
      closeLabel="Keep running"
      isDanger
      command={command('pgctl cancel', [failover.name], { namespace: `dr-${name}` })}
      submit={() => objects.patch(name, 'Failover', failover.name, { cancel: true })}
    >
      <Content component="p">
        The VMs return to {failover.from || 'their active site'}. If ownership is transferred first, they still start on{' '}
        {failover.to}.
      </Content>
    </ActionDialog>
  );
  const unavailable = failover.transferred
    ? 'Ownership has been transferred, so it can no longer be rolled back.'
    : failover.cancelRequested
      ? 'It is being cancelled.'
      : denial;
  return <ActionButton size="sm" action={{ label: 'Cancel failover', unavailable, run: () => open(dialog) }} />;
}
