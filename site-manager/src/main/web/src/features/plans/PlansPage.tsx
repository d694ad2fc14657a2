import { Link, useNavigate } from 'react-router';
import { ActionButton } from '../../components/Actions';
import { DataTable } from '../../components/DataTable';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { Ago, NONE, Secondary, Subtle } from '../../components/Text';
import { View } from '../../components/View';
import { useDenial, useDeployment } from '../../feed/context';
import { count, duration } from '../../lib/format';
import { usePlanActions } from './actions';

export function PlansPage() {
  const {
    state: { plans, runs },
    paths,
  } = useDeployment();
  const actions = usePlanActions();
  const navigate = useNavigate();
  const unavailable = useDenial()('editPlans');
  const create = (
    <ActionButton
      variant="primary"
      action={{ label: 'Create recovery plan', unavailable, run: () => void navigate(paths.newPlan) }}
    />
  );
  return (
    <View
      title="Recovery plans"
      description="A plan recovers the groups of a service in stages, with approvals and checks between them."
      actions={plans.length > 0 && create}
    >
      <DataTable
        label="recovery plans"
        rows={plans}
        rowKey={(plan) => plan.name}
        rowActions={(plan) => Object.values(actions(plan))}
        columns={[
          {
            title: 'Name',
            sort: (plan) => plan.name,
            cell: ({ name, spec, status }) => (
              <>
                <Link to={paths.plan(name)}>{name}</Link>
                <Secondary>
                  {count(spec.stages.length, 'stage')}
                  {status.groupCount !== undefined && `, ${count(status.groupCount, 'group')}`}
                </Secondary>
              </>
            ),
          },
          { title: 'Status', sort: (plan) => plan.readiness.label, cell: (plan) => <Status {...plan.readiness} /> },
          {
            title: 'RTO',
            sort: (plan) => plan.spec.rtoSeconds ?? 0,
            cell: ({ spec }) => (spec.rtoSeconds ? duration(spec.rtoSeconds) : NONE),
          },
          {
            title: 'Forecast',
            sort: (plan) => plan.status.forecast?.p95Seconds ?? 0,
            cell: (plan) => <Status {...plan.forecast} />,
          },
          {
            title: 'Last test',
            cell: ({ status }) =>
              status.lastTestedAt ? <Ago at={Date.parse(status.lastTestedAt)} /> : <Subtle>Never</Subtle>,
          },
          {
            title: 'Last run',
            cell: (plan) => {
              const run = runs.find((one) => one.spec.plan === plan.name);
              return run ? (
                <>
                  <Status {...run.verdict} />
                  <Secondary>
                    <Link to={paths.run(run.name)}>
                      <Ago at={run.requestedAt} />
                    </Link>
                  </Secondary>
                </>
              ) : (
                <Subtle>Never</Subtle>
              );
            },
          },
        ]}
        empty={
          <Empty title="No recovery plans" action={create}>
            Create a plan to start the groups of a service in order, and to forecast its recovery time.
          </Empty>
        }
      />
    </View>
  );
}
