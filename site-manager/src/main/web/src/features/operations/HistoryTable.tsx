import { Button } from '@patternfly/react-core';
import { Link } from 'react-router';
import { DataTable, filterBy } from '../../components/DataTable';
import { DownloadIcon } from '../../components/icons';
import type { Column } from '../../components/SimpleTable';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { Elapsed, GroupLink, Secondary, Time, User } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { downloadCsv } from '../../lib/csv';
import { bytes } from '../../lib/format';
import { elapsedSeconds, type Failover, failoverVerdict } from '../../model/failover';
import { lossText } from '../../model/loss';

const DAY_MS = 86_400_000;
const PERIODS: Record<string, number> = {
  'Last 24 hours': DAY_MS,
  'Last 7 days': 7 * DAY_MS,
  'Last 30 days': 30 * DAY_MS,
  'Last 12 months': 365 * DAY_MS,
};

/** A failover that moved nothing has lost nothing. */
const lossOf = (failover: Failover) =>
  failover.discardedBytes && failover.state === 'completed'
    ? `${bytes(failover.discardedBytes)} of diverged data discarded`
    : failover.type !== 'Repair' && (failover.state === 'completed' || failover.transferred)
      ? lossText(failover)
      : '';

const csvRows = (failovers: Failover[]) => [
  [
    'Requested',
    'Name',
    'Group',
    'Type',
    'From',
    'To',
    'Result',
    'Seconds',
    'Data loss',
    'Requested by',
    'Reason',
    'Message',
  ],
  ...failovers.map((one) => [
    new Date(one.requestedAt).toISOString(),
    one.name,
    one.group,
    one.type,
    one.from,
    one.to,
    failoverVerdict(one).label,
    elapsedSeconds(one) ?? '',
    lossOf(one),
    one.requester ?? 'unknown',
    one.reason,
    one.message,
  ]),
];

export function HistoryTable({ failovers }: { failovers: Failover[] }) {
  const { name, paths, connection } = useDeployment();
  const columns: Column<Failover>[] = [
    {
      title: 'Requested',
      sort: (one) => one.requestedAt,
      cell: (one) => (
        <Link to={paths.failover(one.name)}>
          <Time at={one.requestedAt} />
        </Link>
      ),
    },
    { title: 'Group', sort: (one) => one.group, cell: (one) => <GroupLink id={one.group} /> },
    {
      title: 'Type',
      sort: (one) => one.type,
      cell: (one) => (
        <>
          {one.type}
          <Secondary>
            {one.type === 'Repair' ? 'from' : 'to'} {one.to}
          </Secondary>
        </>
      ),
    },
    {
      title: 'Result',
      sort: (one) => failoverVerdict(one).label,
      width: 25,
      cell: (one) => (
        <>
          <Status {...failoverVerdict(one)} detail={one.message} />
          {lossOf(one) && <Secondary>Data loss: {lossOf(one)}</Secondary>}
        </>
      ),
    },
    {
      title: 'Duration',
      sort: (one) => elapsedSeconds(one) ?? 0,
      cell: (one) => <Elapsed from={one.startedAt} to={one.finishedAt} />,
    },
    {
      title: 'Requested by',
      sort: (one) => one.requester ?? '',
      cell: (one) => (
        <div className="sr-wrap">
          <User name={one.requester} />
          {one.reason && (
            <Secondary>
              <bdi>{one.reason}</bdi>
            </Secondary>
          )}
        </div>
      ),
    },
  ];
  return (
    <DataTable
      label="failovers"
      rows={failovers}
      columns={columns}
      rowKey={(one) => one.name}
      searchText={(one) => `${one.name} ${one.group} ${one.requester} ${one.reason}`}
      filters={[
        filterBy('Type', failovers, (one) => one.type),
        filterBy('Result', failovers, (one) => failoverVerdict(one).label),
        {
          name: 'Period',
          options: Object.keys(PERIODS),
          matches: (one, period) => connection.now() - one.requestedAt <= PERIODS[period],
        },
      ]}
      toolbar={(rows) => (
        <div className="sr-row">
          <Button
            variant="link"
            icon={<DownloadIcon />}
            onClick={() => downloadCsv(`${name}-failovers.csv`, csvRows(rows))}
          >
            Export CSV
          </Button>
          <Button variant="link" onClick={() => print()}>
            Print
          </Button>
        </div>
      )}
      empty={
        <Empty title="No failovers yet">
          Finished failovers appear here, with their duration, data loss and requester.
        </Empty>
      }
    />
  );
}
