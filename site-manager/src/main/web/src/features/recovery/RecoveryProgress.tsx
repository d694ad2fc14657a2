import { Progress } from '@patternfly/react-core';
import { Link } from 'react-router';
import { SimpleTable } from '../../components/SimpleTable';
import { Notice, Status } from '../../components/Status';
import { Message, NONE, Secondary } from '../../components/Text';
import { Panel } from '../../components/View';
import { count, number, sum } from '../../lib/format';
import { pathsOf } from '../../lib/paths';
import { failoverVerdict } from '../../model/failover';
import type { Recovery } from '../../model/forecast';
import { briefLossText } from '../../model/loss';
import type { Verdict } from '../../model/status';
import type { Part } from './parts';

const lossOf = ({ failover }: Recovery) =>
  failover?.loss && failover.state !== 'failed' ? briefLossText(failover.loss) : undefined;

/** @param done such as "recovered on cluster2" */
function outcome(parts: Part[], done: string, losses: string[]): Verdict {
  const recoveries = parts.flatMap((part) => part.recoveries);
  const all = sum(recoveries, ({ group }) => group.vms.length);
  const missing = sum(parts, (part) => part.missing);
  const recovered = `${number(all - missing)} of ${count(all, 'protected VM')} ${done}`;
  if (parts.some((part) => part.isRunning)) return { tone: 'progress', label: `${recovered} so far` };
  if (missing)
    return {
      tone: missing < all ? 'warning' : 'danger',
      label: `${count(missing, 'VM')} not ${done.replace(/ (on|to) \S+$/, '')}`,
      detail: `${recovered}.`,
    };
  const lossy = recoveries.filter(({ failover }) => failover?.loss?.verdict !== 'NoLoss').length;
  return lossy
    ? {
        tone: 'warning',
        label: `${recovered}, but data may be lost`,
        detail: `${losses.length === 1 ? `Data loss: ${losses[0]}` : `Recent writes of ${count(lossy, 'group')} may be missing`}. Check the applications.`,
      }
    : { tone: 'success', label: recovered, detail: 'No data was lost.' };
}

/** The groups of all deployments in one list, those with the most VMs still missing first. */
export function RecoveryProgress({ parts, done }: { parts: Part[]; done: string }) {
  const rows = parts.flatMap((part) =>
    part.recoveries.map((recovery) => ({ ...recovery, part, paths: pathsOf(part.name) })),
  );
  const missingOf = ({ group, recovered }: Recovery) => group.vms.length - recovered;
  const losses = [...new Set(rows.flatMap((row) => lossOf(row) ?? []))];
  const { tone, label, detail } = outcome(parts, done, losses);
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
          value={sum(rows, (row) => row.recovered)}
          max={sum(rows, (row) => row.group.vms.length)}
        />
      )}
      {parts.flatMap((part) =>
        part.runs
          .filter((run) => run.spec.plan && run.status.phase !== 'Waiting')
          .map((run) => (
            <Secondary key={run.uid}>
              <Link to={pathsOf(part.name).run(run.name)}>Plan {run.spec.plan}</Link>:{' '}
              <Message text={run.status.message ?? 'starting'} />
            </Secondary>
          )),
      )}
      <SimpleTable
        label="Groups"
        rows={[...rows].sort((a, b) => missingOf(b) - missingOf(a))}
        rowKey={({ part, group }) => `${part.name}/${group.id}`}
        columns={[
          {
            title: 'Group',
            cell: ({ group, part, paths }) => (
              <>
                <Link to={paths.group(group.id)}>{group.id}</Link>
                {parts.length > 1 && <Secondary>Deployment {part.name}</Secondary>}
              </>
            ),
          },
          {
            title: 'At the target',
            cell: ({ group, recovered }) => (
              <span className="sr-nowrap">
                {recovered} of {count(group.vms.length, 'VM')}
              </span>
            ),
          },
          {
            title: 'Status',
            cell: ({ group, failover, part }) =>
              failover ? (
                <>
                  <Status
                    {...failoverVerdict(failover)}
                    {...(failover.state === 'completed' &&
                      !failover.notRecovered &&
                      losses.length === 1 && { tone: 'success', label: 'Completed' })}
                  />
                  {failover.state === 'failed' && (
                    <Secondary>
                      <Message text={failover.message} />
                    </Secondary>
                  )}
                </>
              ) : (
                <Status tone="neutral" label={part.queued.has(group.id) ? 'Waiting for its stage' : 'Not started'} />
              ),
          },
          ...(losses.length > 1 ? [{ title: 'Data loss', cell: (row: Recovery) => lossOf(row) ?? NONE }] : []),
          {
            title: 'Failover',
            cell: ({ group, failover, paths }) =>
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
