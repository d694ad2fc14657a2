import { Link } from 'react-router';
import { DataTable, filterBy } from '../../components/DataTable';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { NONE, Secondary, Time, User } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { count, duration, words } from '../../lib/format';
import type { Run } from '../../model/plan';

export const runType = (run: Run) => words(run.spec.type ?? 'planned');

export const runScope = ({ spec }: Run) =>
  spec.plan
    ? `Plan ${spec.plan}`
    : spec.groups
      ? count(spec.groups.length, 'group')
      : `All groups of ${spec.allGroups?.from}`;

export function RunsTable({ runs }: { runs: Run[] }) {
  const { paths } = useDeployment();
  return (
    <DataTable
      label="recovery runs"
      rows={runs}
      rowKey={(run) => run.name}
      filters={[filterBy('Type', runs, runType), filterBy('Result', runs, (run) => run.verdict.label)]}
      columns={[
        {
          title: 'Name',
          sort: (run) => run.name,
          cell: (run) => (
            <>
              <Link to={paths.run(run.name)}>{run.name}</Link>
              <Secondary>{runScope(run)}</Secondary>
            </>
          ),
        },
        {
          title: 'Type',
          sort: runType,
          cell: (run) => (
            <>
              {runType(run)}
              <Secondary>to {run.status.targetCluster ?? run.spec.targetCluster}</Secondary>
            </>
          ),
        },
        {
          title: 'Result',
          sort: (run) => run.verdict.label,
          cell: (run) => <Status {...run.verdict} detail={run.status.message} />,
        },
        {
          title: 'Recovery time',
          sort: (run) => run.status.rtoSeconds ?? 0,
          cell: ({ status }) => (status.rtoSeconds === undefined ? NONE : duration(status.rtoSeconds)),
        },
        {
          title: 'Requested',
          sort: (run) => run.requestedAt,
          cell: (run) => (
            <>
              <Time at={run.requestedAt} />
              <Secondary>
                <User name={run.status.requestedBy} />
              </Secondary>
            </>
          ),
        },
        {
          title: 'Report',
          cell: (run) =>
            run.isOpen ? (
              NONE
            ) : (
              <Link to={paths.runReport(run.name)} aria-label={`View the report of ${run.name}`}>
                View
              </Link>
            ),
        },
      ]}
      empty={
        <Empty title="No recovery runs yet">
          Each run of a plan, and each recovery of a site, appears here with its report.
        </Empty>
      }
    />
  );
}
