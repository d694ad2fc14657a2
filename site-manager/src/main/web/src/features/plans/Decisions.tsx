import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { objects } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { useSession } from '../../api/queries';
import { ActionDialog } from '../../components/ActionDialog';
import { ActionButton } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { ReasonField } from '../../components/fields';
import { Notice } from '../../components/Status';
import { Message } from '../../components/Text';
import { useDenial, useDeployment } from '../../feed/context';
import { command } from '../../lib/shell';
import { awaitsDecision, type Decision, type Run, type RunStep } from '../../model/plan';

const ANSWER_TIMEOUT_MS = 20_000;

const EFFECTS: Record<Decision, string> = {
  Approve: 'The run continues with its next step.',
  Reject:
    'The step fails. A planned run that has not committed is rolled back. Otherwise, the run waits for a retry or to be cancelled.',
  Retry: 'The step runs again.',
  Skip: 'The run continues without this step, and its report says so.',
  Confirm:
    'The run continues. In an emergency run with force, you also confirm again that the source site is powered off.',
};

const awaitedOf = (run: Run, step: RunStep) => run.status.awaited?.find((one) => one.step === step.name);

function DecisionDialog({ run, step, action }: { run: Run; step: RunStep; action: Decision }) {
  const { name, connection } = useDeployment();
  const [reason, setReason] = useState('');
  const [suffix, setSuffix] = useState(() => uniqueSuffix(connection.now()));
  const instructions = awaitedOf(run, step)?.instructions;
  const decision = requestName(run.name, suffix);
  const manifest = requestManifest(
    'RecoveryDecision',
    name,
    decision,
    {
      run: run.name,
      runUid: run.uid,
      step: step.name,
      attempt: step.attempt,
      action,
      reason: reason.trim() || undefined,
    },
    useSession(),
  );
  const submit = async () => {
    await objects.create(name, manifest);
    const answer = await connection.waitFor(
      ({ decisions }) => decisions.find((one) => one.name === decision && one.object.status?.state)?.object.status,
      ANSWER_TIMEOUT_MS,
    );
    if (answer?.state === 'Accepted') return;
    setSuffix(uniqueSuffix(connection.now()));
    throw new Error(
      answer?.message ?? 'The decision is stored, but the control plane has not read it yet. Check that it is running.',
    );
  };
  return (
    <ActionDialog
      title={`${action} ${step.name}?`}
      submitLabel={action}
      isDanger={action !== 'Approve' && action !== 'Retry'}
      isDisabled={action === 'Skip' && !reason.trim()}
      submit={submit}
      manifest={manifest}
      command={command(`pgctl plan ${action.toLowerCase()}`, [run.name], {
        deployment: name,
        step: step.name,
        reason: reason.trim(),
      })}
    >
      {instructions && <Notice tone="info" title={<bdi>{instructions}</bdi>} />}
      <Content component="p">{EFFECTS[action]}</Content>
      <ReasonField value={reason} onChange={setReason} isRequired={action === 'Skip'} />
    </ActionDialog>
  );
}

/** One prompt for each step that waits for a user. */
export function Decisions({ run }: { run: Run }) {
  const { open } = useDialog();
  const denial = useDenial()('decide');
  const { user } = useSession();
  return run.status.steps
    ?.filter((step) => awaitsDecision(run, step))
    .map((step) => {
      const { actions = [], approvers = [], instructions } = awaitedOf(run, step) ?? {};
      const notApprover = approvers.includes(user)
        ? undefined
        : `Only ${approvers.join(' or ')} can answer this approval.`;
      const isApproval = step.state === 'Waiting' && !run.status.needsConfirmation;
      const buttons = actions.map((action, index) => (
        <ActionButton
          key={action}
          size="sm"
          variant={index ? 'secondary' : 'primary'}
          action={{
            label: action,
            unavailable: denial ?? (action === 'Approve' || action === 'Reject' ? notApprover : undefined),
            run: () => open(<DecisionDialog run={run} step={step} action={action} />),
          }}
        />
      ));
      return (
        <Notice
          key={step.name}
          tone="warning"
          isLiveRegion
          title={isApproval ? `${step.name} is waiting for approval` : `${step.name} needs a decision`}
          actionLinks={<div className="sr-row">{buttons}</div>}
        >
          <Message
            text={
              isApproval
                ? `Approvers: ${approvers.join(', ')}`
                : ((run.status.needsConfirmation ? run.status.message : step.message) ?? '')
            }
          />
          {instructions && (
            <p>
              <bdi>{instructions}</bdi>
            </p>
          )}
        </Notice>
      );
    });
}
