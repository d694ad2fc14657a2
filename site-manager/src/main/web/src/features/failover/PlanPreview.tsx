import { useState } from 'react';
import { Link } from 'react-router';
import { useSession } from '../../api/queries';
import { CheckField } from '../../components/fields';
import { SimpleTable } from '../../components/SimpleTable';
import { Notice } from '../../components/Status';
import { Message, Secondary } from '../../components/Text';
import { useDenial, useDeployment } from '../../feed/context';
import { count, someOf } from '../../lib/format';
import { countOf, type Forecast } from '../../model/forecast';
import { durationText } from '../../model/loss';
import {
  type FollowedPlan,
  followedPlans,
  forecastsOf,
  isSiteRecovery,
  openRuns,
  recoveringRuns,
  stageGap,
  starts,
  staysDown,
} from '../../model/site-recovery';
import { DEFAULT_BOOT_GROUP, useGroupDetails } from '../groups/details';

/** The plans that the recovery of a whole site would follow, and the user's choice to ignore them. */
export function usePlans(forecasts: Forecast[], { emergency, target }: { emergency: boolean; target: string }) {
  const { state } = useDeployment();
  const denial = useDenial()('runPlans');
  const [isIgnored, setIgnored] = useState(false);
  const available = followedPlans(state.plans, forecasts, emergency ? 'emergency' : 'planned', target);
  const followed = isIgnored || denial ? [] : available;
  return { available, followed, denial, isIgnored, setIgnored, emergency, target };
}

function PlanTable({ followed }: { followed: FollowedPlan[] }) {
  const { user } = useSession();
  const { paths } = useDeployment();
  const vms = (forecasts: Forecast[]) => countOf(forecasts, 'Ready') + countOf(forecasts, 'NeedsConfirmation');
  return (
    <SimpleTable
      label="Recovery plans"
      rows={followed}
      rowKey={({ plan }) => plan.name}
      columns={[
        {
          title: 'Plan',
          width: 20,
          cell: (one) => (
            <>
              <Link to={paths.plan(one.plan.name)}>{one.plan.name}</Link>
              <Secondary>{count(vms(forecastsOf(one)), 'VM')}</Secondary>
            </>
          ),
        },
        {
          title: 'Stages',
          cell: ({ stages }) =>
            stages.map(({ name, forecasts }) => (
              <div key={name}>
                {name}: {someOf(forecasts.map(({ group }) => group.id))}
              </div>
            )),
        },
        {
          title: 'Expected',
          width: 35,
          cell: ({ plan: { status }, approvals }) => (
            <>
              {status.estimateSeconds === undefined
                ? 'not measured yet'
                : `about ${durationText(status.estimateSeconds)}`}
              {approvals.map(({ step, users }) => (
                <Secondary key={step}>
                  Waits for the approval {step} by {users.join(' or ')}{' '}
                  {!users.includes(user) && ', which you cannot give'}
                </Secondary>
              ))}
            </>
          ),
        },
      ]}
    />
  );
}

/** What the recovery of a whole site does with plans, and the open runs that it would meet. */
export function PlanPreview({ plans, isConfirmed }: { plans: ReturnType<typeof usePlans>; isConfirmed: boolean }) {
  const { state, paths } = useDeployment();
  const { available, followed, denial } = plans;
  const recovering = plans.emergency ? recoveringRuns(state.runs, plans.target) : [];
  const open = openRuns(state.runs).filter((run) => !isSiteRecovery(run) && !recovering.includes(run));
  return (
    <>
      {followed.length > 0 && <PlanTable followed={followed} />}
      {followed.map((one) => {
        const { name, invalid } = one.plan;
        const gap = stageGap(one, isConfirmed);
        return [
          invalid && (
            <Notice key={name} tone="warning" title={`Plan ${name} is invalid`}>
              The groups that it cannot recover start without it. <Message text={invalid} />
            </Notice>
          ),
          gap && (
            <Notice key={`${name}/order`} tone="warning" title={`The order of plan ${name} would be broken`}>
              {someOf(gap.early)} would start without {someOf(gap.missing)}.
            </Notice>
          ),
        ];
      })}
      {open.map((run) => (
        <Notice key={run.name} tone="warning" title={`Run ${run.name} is still open`}>
          {plans.emergency
            ? 'An emergency does not wait for it.'
            : 'Until it ends, its groups would fail over without their plan.'}{' '}
          <Link to={paths.run(run.name)}>View the run</Link>
        </Notice>
      ))}
      {available.length > 0 &&
        (denial ? (
          <Notice tone="warning" title="Recovery plans are not followed">
            {denial} All groups start at once.
          </Notice>
        ) : (
          <CheckField
            label="Ignore recovery plans"
            help="All groups start at once, without the stages, hooks and approvals of their plans."
            value={plans.isIgnored}
            onChange={plans.setIgnored}
          />
        ))}
    </>
  );
}

function BootGap({ forecast: { group, vms }, isConfirmed }: { forecast: Forecast; isConfirmed: boolean }) {
  const members = useGroupDetails(group).details?.current.object.spec.virtualMachines ?? [];
  const having = (test: typeof starts) =>
    members.filter((member) => vms.some((vm) => vm.name === member.name && test(vm, isConfirmed)));
  const gaps = having(starts).flatMap((vm) =>
    having(staysDown)
      .filter(
        (other) =>
          vm.dependsOn?.includes(other.name) ||
          (other.bootGroup ?? DEFAULT_BOOT_GROUP) < (vm.bootGroup ?? DEFAULT_BOOT_GROUP),
      )
      .map((other) => [vm.name, other.name]),
  );
  const names = (index: number) => someOf([...new Set(gaps.map((gap) => gap[index]))]);
  return (
    gaps.length > 0 && (
      <Notice tone="warning" title={`The boot order of ${group.id} would be broken`}>
        {names(0)} would start without {names(1)}.
      </Notice>
    )
  );
}

/** Warns about groups of which only some VMs would start. Only those groups are read in full. */
export const BootGaps = ({ forecasts, isConfirmed }: { forecasts: Forecast[]; isConfirmed: boolean }) =>
  forecasts
    .filter(({ vms }) => vms.some((vm) => starts(vm, isConfirmed)) && vms.some((vm) => staysDown(vm, isConfirmed)))
    .map((forecast) => <BootGap key={forecast.group.id} forecast={forecast} isConfirmed={isConfirmed} />);
