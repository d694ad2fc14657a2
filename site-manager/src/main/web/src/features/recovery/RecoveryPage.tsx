import { Button, Progress, ProgressStep, ProgressStepper } from '@patternfly/react-core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useParams } from 'react-router';
import { SimpleTable } from '../../components/SimpleTable';
import { Empty } from '../../components/States';
import { ErrorNotice, Notice, Status } from '../../components/Status';
import { Elapsed, GroupLink, Message, NONE, Secondary, Time } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDenial, useDeployment } from '../../feed/context';
import { count, number, someOf, sum } from '../../lib/format';
import { failoverVerdict, isOpen } from '../../model/failover';
import { missingVms, recoveriesOf, type Recovery } from '../../model/forecast';
import { lossText } from '../../model/loss';
import type { Run } from '../../model/plan';
import { isDown, otherSite, type Site, SITE_STATUS, siteNamed } from '../../model/site';
import { queuedGroups, recoveringRuns } from '../../model/site-recovery';
import type { Verdict } from '../../model/status';
import { startAll } from '../failover/requests';
import { ManualCommands } from '../operations/ManualCommands';
import { Decisions } from '../plans/Decisions';
import { NextSteps } from './NextSteps';
import { RecoveryForm } from './RecoveryForm';

function outcome(recoveries: Recovery[], target: string, runs: Run[]): Verdict {
  const all = sum(recoveries, ({ group }) => group.vms.length);
  const missing = missingVms(recoveries);
  const recovered = `${number(all - missing)} of ${count(all, 'protected VM')} recovered on ${target}`;
  if (runs.length || recoveries.some(({ failover }) => isOpen(failover)))
    return { tone: 'progress', label: `${recovered} so far` };
  if (missing)
    return {
      tone: missing < all ? 'warning' : 'danger',
      label: `${count(missing, 'VM')} not recovered`,
      detail: `${recovered}.`,
    };
  const lossy = recoveries.filter(({ failover }) => failover?.loss?.verdict !== 'NoLoss').length;
  return lossy
    ? {
        tone: 'warning',
        label: `${recovered}, but data may be lost`,
        detail: `Recent writes of ${count(lossy, 'group')} may be missing. Check the applications.`,
      }
    : { tone: 'success', label: recovered, detail: 'No data was lost.' };
}

function RecoveryProgress({ recoveries, target, runs }: { recoveries: Recovery[]; target: string; runs: Run[] }) {
  const { paths } = useDeployment();
  const { tone, label, detail } = outcome(recoveries, target, runs);
  const queued = queuedGroups(runs);
  const all = sum(recoveries, ({ group }) => group.vms.length);
  const isComplete = ({ group, recovered }: Recovery) => Number(recovered === group.vms.length);
  return (
    <Panel title={tone === 'progress' ? 'Progress' : 'Result'}>
      <Notice tone={tone} title={label} isLiveRegion>
        {detail}
      </Notice>
      {tone === 'progress' && (
        <Progress
          aria-label="Recovered VMs"
          size="sm"
          measureLocation="none"
          value={all - missingVms(recoveries)}
          max={all}
        />
      )}
      {runs.map((run) => (
        <Decisions key={run.name} run={run} />
      ))}
      {runs
        .filter((run) => run.spec.plan && run.status.phase !== 'Waiting')
        .map((run) => (
          <Secondary key={run.name}>
            <Link to={paths.run(run.name)}>Plan {run.spec.plan}</Link>:{' '}
            <Message text={run.status.message ?? 'starting'} />
          </Secondary>
        ))}
      <ManualCommands />
      <SimpleTable
        label="Groups"
        rows={[...recoveries].sort((a, b) => isComplete(a) - isComplete(b))}
        rowKey={({ group }) => group.id}
        columns={[
          { title: 'Group', cell: ({ group }) => <GroupLink id={group.id} /> },
          {
            title: 'Recovered',
            cell: ({ group, recovered }) => (
              <span className="sr-nowrap">
                {recovered} of {count(group.vms.length, 'VM')}
              </span>
            ),
          },
          {
            title: 'Status',
            cell: ({ group, failover }) =>
              failover ? (
                <>
                  <Status {...failoverVerdict(failover)} />
                  {failover.state === 'failed' && (
                    <Secondary>
                      <Message text={failover.message} />
                    </Secondary>
                  )}
                </>
              ) : (
                <Status tone="neutral" label={queued.has(group.id) ? 'Waiting for its stage' : 'Not started'} />
              ),
          },
          {
            title: 'Data loss',
            width: 25,
            cell: ({ failover }) => (failover?.loss && failover.state !== 'failed' ? lossText(failover) : NONE),
          },
          {
            title: 'Failover',
            cell: ({ group, failover }) =>
              failover ? (
                <Link to={paths.failover(failover.name)} aria-label={`Details of ${group.id}`}>
                  Details
                </Link>
              ) : (
                NONE
              ),
          },
        ]}
      />
    </Panel>
  );
}

function GuidedRecovery({ lost, target }: { lost: Site; target: Site }) {
  const { state, paths } = useDeployment();
  const denial = useDenial()('order');
  const submission = useMutation({ mutationFn: startAll });
  const [checksEarly, setChecksEarly] = useState(false);
  const recoveries = recoveriesOf(lost, target.name, state.groups, state.failovers);
  const runs = recoveringRuns(state.runs, target.name);
  const queued = queuedGroups(runs);
  const isRunning = submission.isPending || runs.length > 0 || recoveries.some(({ failover }) => isOpen(failover));
  const hasStarted = isRunning || recoveries.some(({ failover }) => failover);
  const remaining = recoveries.filter(
    ({ group, failover, recovered }) => !isOpen(failover) && !queued.has(group.id) && recovered < group.vms.length,
  );
  const unprotected = state.vms.filter((vm) => !vm.group && vm.site === lost.name).map((vm) => vm.id);
  const current = isRunning ? 1 : remaining.length ? 0 : 2;

  return (
    <div className="sr-stack sr-recovery">
      <ProgressStepper aria-label="Recovery steps" isCenterAligned isVertical={false} className="sr-wide-only">
        {['Review and confirm', 'Recover VMs', 'Next steps'].map((step, index) => (
          <ProgressStep
            key={step}
            id={`step-${index}`}
            titleId={`step-${index}-title`}
            aria-label={step}
            isCurrent={index === current}
            variant={index === current ? 'info' : index < current ? 'success' : 'pending'}
          >
            {step}
          </ProgressStep>
        ))}
      </ProgressStepper>
      <Notice
        tone="danger"
        title={
          <>
            {lost.name} has been down for <Elapsed from={lost.since} />
          </>
        }
      >
        Since <Time at={lost.since} />. Health checks:
        <ul className="sr-bullets">
          {lost.healthChecks.map((check) => (
            <li key={check}>
              <Message text={check} />
            </li>
          ))}
        </ul>
      </Notice>
      {target.status !== 'Healthy' && (
        <Notice tone="warning" title={`${target.name}: ${SITE_STATUS[target.status].label}`}>
          {SITE_STATUS[target.status].detail}
        </Notice>
      )}
      {hasStarted && <RecoveryProgress recoveries={recoveries} target={target.name} runs={runs} />}
      {unprotected.length > 0 && (
        <Notice tone="warning" title={`${count(unprotected.length, 'unprotected VM')} cannot be recovered`}>
          In no protection group: {someOf(unprotected)}.{' '}
          <Link to={`${paths.vms}?protection=Unprotected&site=${lost.name}`}>View VMs</Link>
        </Notice>
      )}
      <ErrorNotice title="The request failed" error={submission.error} />
      {remaining.length > 0 && !submission.isPending && (
        <Panel title={hasStarted ? 'Remaining VMs' : `Recover the protected VMs on ${target.name}`}>
          {denial ? (
            <Notice
              tone="info"
              title={`${count(missingVms(remaining), 'VM')} in ${count(remaining.length, 'group')} must be recovered`}
            >
              {denial}
            </Notice>
          ) : isRunning && !checksEarly ? (
            <div>
              <Button variant="secondary" onClick={() => setChecksEarly(true)}>
                Check the remaining {count(missingVms(remaining), 'VM')}
              </Button>
            </div>
          ) : (
            <RecoveryForm
              lost={lost}
              target={target.name}
              groups={remaining.map(({ group }) => group)}
              onSubmit={(start) => {
                setChecksEarly(false);
                submission.mutate(start);
              }}
            />
          )}
        </Panel>
      )}
      {!isRunning && (hasStarted || !remaining.length) && <NextSteps lost={lost} />}
    </div>
  );
}

export function RecoveryPage() {
  const { state, paths } = useDeployment();
  const { site = '' } = useParams();
  const [lost, target] = [siteNamed(state.sites, site), otherSite(state.sites, site)];
  if (!lost || !target) return <NotFound title={site} parent={['Sites', paths.sites]} />;
  return (
    <View title={`Recover from the loss of ${site}`} parents={[['Sites', paths.sites]]}>
      {isDown(lost) ? (
        <GuidedRecovery lost={lost} target={target} />
      ) : (
        <Empty title={`${site} is not down`} action={<Link to={paths.groups}>View protection groups</Link>}>
          Its status is “{SITE_STATUS[lost.status].label}”. If groups were recovered from it, resolve any split brain,
          and fail them back once they are ready.
        </Empty>
      )}
    </View>
  );
}
