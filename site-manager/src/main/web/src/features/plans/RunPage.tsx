import { Content } from '@patternfly/react-core';
import { lazy, Suspense } from 'react';
import { Link, useParams } from 'react-router';
import { objects } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import { ActionButton } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { SimpleTable } from '../../components/SimpleTable';
import { Loading } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Elapsed, Facts, Message, NONE, Secondary, Time, User } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDenial, useDeployment } from '../../feed/context';
import { duration, parseTime, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import { isGroupStep, type Run, runTitle, stepVerdict } from '../../model/plan';
import { runsOfPlans } from '../../model/site-recovery';
import { ManualCommands } from '../operations/ManualCommands';
import { Decisions } from './Decisions';
import { ReportButton } from './ReportButton';
import { runScope, runType } from './RunsTable';

const Gantt = lazy(() => import('./Gantt'));

function RunActions({ run }: { run: Run }) {
  const { name } = useDeployment();
  const { open } = useDialog();
  const denial = useDenial()('runPlans');
  const { committedAt, suspended = [], releasedAt } = run.status;
  const patch = (verb: 'cancel' | 'release', label: string, effect: string) => (
    <ActionButton
      action={{
        label,
        unavailable: run.spec[verb] ? 'This has already been requested.' : denial,
        run: () =>
          open(
            <ActionDialog
              title={`${label}?`}
              submitLabel={label}
              closeLabel={verb === 'cancel' ? 'Keep running' : undefined}
              isDanger={verb === 'cancel'}
              command={command(`pgctl plan ${verb}`, [run.name], { deployment: name })}
              submit={() => objects.patch(name, 'RecoveryRun', run.name, { [verb]: true })}
            >
              <Content component="p">{effect}</Content>
            </ActionDialog>,
          ),
      }}
    />
  );
  if (run.isOpen) {
    return patch(
      'cancel',
      'Cancel run',
      run.spec.type === 'test'
        ? 'The test VMs are removed.'
        : committedAt
          ? 'The run has committed, so it is not rolled back. Groups that it has stopped start at the target, without further approvals.'
          : 'All groups return to the source site.',
    );
  }
  return (
    <>
      {suspended.length > 0 &&
        !releasedAt &&
        patch(
          'release',
          'Restart suspended VMs',
          `These VMs were stopped to make room, and start again: ${someOf(suspended)}.`,
        )}
      <ReportButton run={run} />
    </>
  );
}

function RunDetails({ run }: { run: Run }) {
  const { paths } = useDeployment();
  const { spec, status } = run;
  const objective = status.plan?.resolved.rtoSeconds;
  const meets = status.rtoSeconds !== undefined && objective ? status.rtoSeconds <= objective : undefined;
  return (
    <Facts
      columns
      items={{
        Scope: spec.plan ? <Link to={paths.plan(spec.plan)}>{runScope(run)}</Link> : runScope(run),
        Type: (
          <>
            {runType(run)}
            <Secondary>
              {status.sourceCluster && `${status.sourceCluster} → `}
              {status.targetCluster ?? spec.targetCluster}
            </Secondary>
          </>
        ),
        Requested: (
          <>
            <Time at={run.requestedAt} />
            <Secondary>
              <User name={status.requestedBy} />
            </Secondary>
          </>
        ),
        Duration: <Elapsed from={parseTime(status.startedAt)} to={parseTime(status.finishedAt)} />,
        'Recovery time': status.rtoSeconds !== undefined && (
          <>
            {meets === undefined ? (
              duration(status.rtoSeconds)
            ) : (
              <Status tone={meets ? 'success' : 'warning'} label={duration(status.rtoSeconds)} />
            )}
            {objective && <Secondary>Objective: {duration(objective)}</Secondary>}
          </>
        ),
        Reason: spec.reason ? <bdi>{spec.reason}</bdi> : undefined,
      }}
    />
  );
}

export function RunPage() {
  const { state, paths } = useDeployment();
  const { run: name = '' } = useParams();
  const run = state.runs.find((one) => one.name === name);
  if (!run) return <NotFound title={name} parent={['Recovery runs', `${paths.operations}/runs`]} />;
  const { steps = [], decisions = [], warnings = [], message, phase } = run.status;
  const failovers = new Map(state.failovers.map((failover) => [failover.name, failover]));
  return (
    <View
      title={runTitle(run)}
      description={name}
      parents={[['Recovery runs', `${paths.operations}/runs`]]}
      status={<Status {...run.verdict} />}
      actions={<RunActions run={run} />}
    >
      {[run, ...runsOfPlans(run, state.runs)].map((one) => (
        <Decisions key={one.name} run={one} />
      ))}
      {message && phase !== 'Waiting' && (
        <Notice tone={run.verdict.tone} title={run.verdict.label}>
          <Message text={message} />
          {run.status.result === 'Unverified' && run.spec.plan && (
            <div>To verify a run, add a step that checks the service to the plan.</div>
          )}
        </Notice>
      )}
      <ManualCommands failovers={steps.flatMap((step) => failovers.get(step.child ?? '') ?? [])} />
      <Panel title="Timeline">
        <RunDetails run={run} />
        <Suspense fallback={<Loading />}>
          <Gantt run={run} />
        </Suspense>
      </Panel>
      {warnings.length > 0 && (
        <Notice tone="warning" title="Warnings">
          <Content component="ul">
            {warnings.map((warning) => (
              <li key={warning}>
                <Message text={warning} />
              </li>
            ))}
          </Content>
        </Notice>
      )}
      {steps.length > 0 && (
        <Panel title="Steps">
          <SimpleTable
            label="Steps"
            rows={steps}
            rowKey={(step) => step.name}
            columns={[
              { title: 'Stage', cell: (step) => step.stage ?? NONE },
              {
                title: 'Step',
                width: 25,
                cell: (step) => (
                  <>
                    {failovers.has(step.child ?? '') ? (
                      <Link to={paths.failover(step.child!)}>{step.name}</Link>
                    ) : state.runs.some((one) => one.uid === step.childUid) ? (
                      <Link to={paths.run(step.child!)}>{step.name}</Link>
                    ) : (
                      step.name
                    )}
                    {step.attempt > 1 && <Secondary>Attempt {step.attempt}</Secondary>}
                  </>
                ),
              },
              { title: 'Status', width: 20, cell: (step) => <Status {...stepVerdict(step)} /> },
              {
                title: 'Duration',
                cell: (step) =>
                  step.seconds === undefined || step.state === 'Pending' ? NONE : duration(step.seconds),
              },
              {
                title: 'Details',
                width: 40,
                cell: (step) => (
                  <>
                    {step.message ? <Message text={step.message} /> : NONE}
                    {isGroupStep(step) && step.overrides && (
                      <Secondary>
                        <Message text={`Overridden: ${step.overrides}`} />
                      </Secondary>
                    )}
                  </>
                ),
              },
            ]}
          />
        </Panel>
      )}
      {decisions.length > 0 && (
        <Panel title="Decisions">
          <SimpleTable
            label="Decisions"
            rows={decisions}
            columns={[
              { title: 'Time', cell: (one) => <Time at={parseTime(one.at)} /> },
              { title: 'Step', cell: (one) => one.step },
              { title: 'Decision', cell: (one) => one.action },
              { title: 'User', cell: (one) => <User name={one.user} /> },
              { title: 'Reason', cell: (one) => (one.reason ? <bdi>{one.reason}</bdi> : NONE) },
            ]}
          />
        </Panel>
      )}
    </View>
  );
}
