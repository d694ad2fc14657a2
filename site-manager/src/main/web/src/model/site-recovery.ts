import type { Forecast, VmForecast } from './forecast';
import { wouldStart } from './forecast';
import { awaitsDecision, type Plan, type Run } from './plan';

/** A plan's part in the recovery of a site. The control plane has assigned it its groups. */
export interface FollowedPlan {
  plan: Plan;
  stages: { name: string; forecasts: Forecast[] }[];
  approvals: { step: string; users: string[] }[];
}

/** The plans that would start at least one of these groups. */
export function followedPlans(plans: Plan[], forecasts: Forecast[], type: string, target: string): FollowedPlan[] {
  // For a moment after an edit, two plans may list one group.
  const free = new Map(forecasts.map((one) => [one.group.id, one]));
  const take = (id: string) => {
    const forecast = free.get(id);
    free.delete(id);
    return forecast ?? [];
  };
  return plans
    .map((plan) => ({
      plan,
      stages: (plan.status.siteRecovery?.stages ?? [])
        .map(({ name, groups }) => ({ name, forecasts: groups.flatMap(take) }))
        .filter((stage) => stage.forecasts.length > 0),
      approvals: (plan.status.siteRecovery?.approvals ?? []).filter(
        (one) => one.type === type && one.targetCluster === target,
      ),
    }))
    .filter((followed) => forecastsOf(followed).some((one) => wouldStart(one, true)));
}

export const forecastsOf = ({ stages }: FollowedPlan) => stages.flatMap((stage) => stage.forecasts);

export const starts = (vm: VmForecast, confirmed: boolean) =>
  !vm.staysOff && (vm.outcome === 'Ready' || (confirmed && vm.outcome === 'NeedsConfirmation'));

export const staysDown = (vm: VmForecast, confirmed: boolean) =>
  !vm.staysOff && vm.outcome !== 'AtTarget' && !starts(vm, confirmed);

/** The first groups that would start although VMs of an earlier stage do not. */
export function stageGap({ stages }: FollowedPlan, confirmed: boolean) {
  const missing: string[] = [];
  for (const { forecasts } of stages) {
    const having = (test: typeof starts) =>
      forecasts.filter(({ vms }) => vms.some((vm) => test(vm, confirmed))).map(({ group }) => group.id);
    const early = having(starts);
    if (missing.length && early.length) return { early, missing };
    missing.push(...having(staysDown));
  }
  return undefined;
}

/** A site recovery lists groups instead of naming a plan. It creates a run for each plan that they follow. */
export const isSiteRecovery = ({ spec }: Run) => !!spec.groups && !spec.plan;

export const runsOfPlans = (site: Run, runs: Run[]) =>
  runs.filter((run) => site.status.steps?.some((step) => step.childUid === run.uid));

/** The open runs that fail over production, as opposed to tests. */
export const openRuns = (runs: Run[]) => runs.filter((run) => run.isOpen && run.spec.type !== 'test');

/** The open runs that a recovery from a lost site can rely on. A planned run needs its source until it commits. */
export const recoveringRuns = (runs: Run[], target: string) =>
  openRuns(runs).filter(
    ({ spec, status }) =>
      (status.targetCluster ?? spec.targetCluster) === target &&
      !status.failure &&
      (spec.type === 'emergency' || (!!status.committedAt && !(spec.groups && !spec.plan))),
  );

/** The groups that these runs have yet to recover. */
export const queuedGroups = (runs: Run[]) =>
  new Set(
    runs.flatMap(
      (run) =>
        run.status.steps
          ?.filter((step) => ['Pending', 'Running', 'Held'].includes(step.state) || awaitsDecision(run, step))
          .map((step) => step.name) ??
        run.spec.groups?.map((group) => `${group.namespace}/${group.name}`) ??
        [],
    ),
  );
