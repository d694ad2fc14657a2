import { useParams } from 'react-router';
import { manifest } from '../../api/manifests';
import { ActionButton, ActionsMenu } from '../../components/Actions';
import { Conditions } from '../../components/Conditions';
import { Stages } from '../../components/Stages';
import { Notice, Status } from '../../components/Status';
import { Facts, GroupLink, Message, Secondary, Time } from '../../components/Text';
import { NotFound, Panel, RouteTabs, View } from '../../components/View';
import { Yaml } from '../../components/Yaml';
import { useDeployment } from '../../feed/context';
import { count, duration, parseTime } from '../../lib/format';
import { groupsByStage, type Plan, type PlanStep } from '../../model/plan';
import { usePlanActions } from './actions';
import { RunsTable } from './RunsTable';

function describe({ approval, job, http, probe }: PlanStep): string {
  if (approval) return `Approval by ${approval.users.map((user) => user.split(':').at(-1)).join(' or ')}`;
  if (probe) return `${probe.http ? 'HTTP' : 'TCP'} probe of ${probe.vm}, port ${(probe.http ?? probe.tcp)?.port}`;
  return job ? `Job from ${job.cronJob}` : http ? `Webhook from ${http.secret}` : '';
}

function Overview({ plan: { spec, status, forecast } }: { plan: Plan }) {
  const { state } = useDeployment();
  const groups = groupsByStage(spec, state.groups);
  const steps = (list: PlanStep[] = []) =>
    list.map((step) => (
      <>
        {step.name}
        <Secondary>{describe(step)}</Secondary>
      </>
    ));
  const group = (id: string) => {
    const found = state.groups.find((one) => one.id === id);
    return (
      <>
        <GroupLink id={id} />
        <Secondary>
          {found ? (
            <Status
              tone={found.readiness.tone}
              label={`${found.readiness.label}, ${count(found.vms.length, 'VM')} on ${found.activeSite ?? 'no site'}`}
            />
          ) : (
            <Status tone="danger" label="Does not exist" />
          )}
        </Secondary>
      </>
    );
  };
  const stages = [
    { title: 'Before stopping', items: steps(spec.beforeStop) },
    ...spec.stages.map((stage, index) => ({
      title: `${index + 1}. ${stage.name}`,
      items: [...steps(stage.before), ...groups[index].map(group), ...steps(stage.after)],
    })),
    { title: 'Verify', items: steps(spec.verify) },
  ];
  return (
    <>
      <Panel title="Stages">
        <Stages label="Stages" stages={stages.filter(({ title, items }) => items.length || /^\d/.test(title))} />
      </Panel>
      <Panel title="Recovery time">
        <Facts
          columns
          items={{
            'Objective (RTO)': spec.rtoSeconds ? duration(spec.rtoSeconds) : 'Not set',
            'Forecast, 95th percentile': <Status {...forecast} />,
            Median: status.forecast && (
              <>
                {duration(status.forecast.p50Seconds)}
                <Secondary>from {count(status.forecast.samples, `${status.forecast.basis} run`)}</Secondary>
              </>
            ),
            'Critical path': status.forecast?.criticalPath.join(' → '),
            'Last successful test': status.lastTestedAt ? <Time at={parseTime(status.lastTestedAt)} /> : 'Never',
          }}
        />
      </Panel>
      <Panel title="Conditions">
        <Conditions conditions={status.conditions} />
      </Panel>
    </>
  );
}

export function PlanPage() {
  const { name: deployment, state, paths } = useDeployment();
  const { plan: name = '' } = useParams();
  const actionsOf = usePlanActions();
  const plan = state.plans.find((one) => one.name === name);
  if (!plan) return <NotFound title={name} parent={['Recovery plans', paths.plans]} />;
  const actions = actionsOf(plan);
  const { tone, label, detail } = plan.readiness;
  return (
    <View
      title={name}
      parents={[['Recovery plans', paths.plans]]}
      status={<Status tone={tone} label={label} />}
      actions={
        <>
          <ActionButton variant="primary" action={actions.run} />
          <ActionButton action={actions.test} />
          <ActionsMenu actions={[actions.edit, actions.delete]} />
        </>
      }
    >
      {detail && (tone === 'warning' || tone === 'danger') && (
        <Notice tone={tone} title={plan.invalid ? 'This plan is invalid' : 'A group of this plan needs attention'}>
          <Message text={plan.invalid ?? detail} />
        </Notice>
      )}
      <RouteTabs
        base={paths.plan(name)}
        tabs={[
          { path: 'overview', title: 'Overview', content: <Overview plan={plan} /> },
          {
            path: 'runs',
            title: 'Runs',
            content: <RunsTable runs={state.runs.filter((run) => run.spec.plan === name)} />,
          },
          {
            path: 'yaml',
            title: 'YAML',
            content: <Yaml value={manifest('RecoveryPlan', `dr-${deployment}`, name, plan.spec)} />,
          },
        ]}
      />
    </View>
  );
}
