import { isOpen } from './failover';
import {
  type Forecast,
  missingVms,
  movesOf,
  recoveriesOf,
  type Recovery,
  type VmForecast,
  wouldStart,
} from './forecast';
import type { Group } from './group';
import { durationText } from './loss';
import { awaitsDecision, type Plan, type Run } from './plan';
import { isDown, otherSite, type Site, siteNamed } from './site';
import type { State } from './state';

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

/** A plan starts its groups one stage after another, so its estimate replaces theirs. */
export const planEstimates = (plans: FollowedPlan[]): Record<string, string | undefined> =>
  Object.fromEntries(
    plans.flatMap((one) => {
      const seconds = one.plan.status.estimateSeconds;
      const estimate =
        seconds === undefined
          ? undefined
          : `${durationText(seconds)} with its plan, plus the shutdown${one.approvals.length ? ' and approvals' : ''}`;
      return forecastsOf(one).map(({ group }) => [group.id, estimate]);
    }),
  );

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

/** A site recovery creates a run for each plan that its groups follow. */
export const isSiteRecovery = ({ spec }: Run) => !!spec.allGroups?.followPlans || (!!spec.groups && !spec.plan);

export const runsOfPlans = (site: Run, runs: Run[]) =>
  runs.filter((run) => site.status.steps?.some((step) => step.childUid === run.uid));

/** The open runs that fail over production, as opposed to tests. */
export const openRuns = (runs: Run[]) => runs.filter((run) => run.isOpen && run.spec.type !== 'test');

/** The open runs that a recovery from a lost site can rely on. A planned run needs its source until it commits. */
export const recoveringRuns = (runs: Run[], target: string) =>
  openRuns(runs).filter(
    (run) =>
      (run.status.targetCluster ?? run.spec.targetCluster) === target &&
      !run.status.failure &&
      (run.spec.type === 'emergency' || (!!run.status.committedAt && !isSiteRecovery(run))),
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

/** One deployment's part in moving everything off a site. */
export interface Share {
  source: Site;
  target: Site;
  recoveries: Recovery[];
  runs: Run[];
  queued: Set<string>;
  /** The groups that nothing is moving yet. */
  remaining: Group[];
  missing: number;
  isRunning: boolean;
}

/** Undefined unless the deployment sees the site as down in an emergency, and as up otherwise. */
export function shareOf(state: State, site: string, emergency: boolean, now: number): Share | undefined {
  const [source, target] = [siteNamed(state.sites, site), otherSite(state.sites, site)];
  if (!source || !target || isDown(source) !== emergency) return undefined;
  const recoveries = emergency
    ? recoveriesOf(source, target.name, state.groups, state.failovers)
    : movesOf(site, target.name, state.groups, now);
  const runs = emergency
    ? recoveringRuns(state.runs, target.name)
    : openRuns(state.runs).filter(({ spec, status }) => (status.targetCluster ?? spec.targetCluster) === target.name);
  const queued = queuedGroups(runs);
  return {
    source,
    target,
    recoveries,
    runs,
    queued,
    remaining: recoveries
      .filter(
        ({ group, failover, recovered }) => !isOpen(failover) && !queued.has(group.id) && recovered < group.vms.length,
      )
      .map(({ group }) => group),
    missing: missingVms(recoveries),
    isRunning: runs.length > 0 || recoveries.some(({ failover }) => isOpen(failover)),
  };
}
