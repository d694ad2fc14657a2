import type { Fact } from '../api/types';
import { byName } from '../lib/format';
import { type Failover, failoverOf } from './failover';
import { type Group, groupsOf } from './group';
import { type Plan, planOf, type Run, runOf } from './plan';
import { memoized, QUORUM, type Resource, type Resources } from './resources';
import { isDown, type Site, sitesOf } from './site';
import { UNKNOWN, type Verdict } from './status';
import { type TestFailover, testOf } from './test-failover';
import { type Vm, vmsOf } from './vm';

/** A deployment as the views need it. Operations are sorted newest first. */
export interface State {
  zone?: Fact<'ProtectionZone'>;
  zoneName?: string;
  isStale?: boolean;
  sites: Site[];
  /** Clusters whose objects are as they were last seen. */
  unreachable: Set<string>;
  groups: Group[];
  readonly vms: Vm[];
  failovers: Failover[];
  dryRuns: Failover[];
  tests: TestFailover[];
  plans: Plan[];
  runs: Run[];
  dryRunRuns: Run[];
  decisions: Resource<'RecoveryDecision'>[];
  policies: Resource<'DRBDReplicationPolicy'>[];
  nodes: Resource<'Node'>[];
}

const newestFirst = (a: { requestedAt: number; name: string }, b: typeof a) =>
  b.requestedAt - a.requestedAt || byName(b.name, a.name);

/** A Failover at a site is only a request. Its operation is on the quorum cluster. */
const failoversOf = memoized((all: Resource<'Failover'>[]) =>
  all
    .filter((one) => one.cluster === QUORUM)
    .map(failoverOf)
    .sort(newestFirst),
);

/** A request that was refused at once has only the name that the user gave. */
function withNamespace(failover: Failover, copies: Resource<'ProtectionGroup'>[]): Failover {
  if (!failover.group.startsWith('?/')) return failover;
  const copy = copies.find((one) => one.cluster !== QUORUM && one.name === failover.group.slice(2));
  return copy ? { ...failover, group: `${copy.namespace}/${copy.name}` } : failover;
}

export function stateOf(resources: Resources): State {
  const zone = resources.all('ProtectionZone').at(0)?.object;
  const sites = sitesOf(zone);
  const unreachable = new Set(
    resources
      .all('Cluster')
      .filter((one) => one.object.reachable === false)
      .map((one) => one.cluster),
  );
  const copies = resources.all('ProtectionGroup');
  const operations = failoversOf(resources.all('Failover')).map((failover) => withNamespace(failover, copies));
  const failovers = operations.filter((failover) => !failover.dryRun);
  const groups = groupsOf(copies, sites, unreachable, failovers, zone?.status?.findings ?? []);
  const runs = resources.all('RecoveryRun').map(runOf).sort(newestFirst);
  const [machines, requests] = [resources.all('VirtualMachine'), resources.all('ProtectionRequest')];
  let vms: Vm[] | undefined;
  return {
    zone,
    zoneName: resources.all('ProtectionZone').at(0)?.name,
    sites,
    unreachable,
    groups,
    failovers,
    // There may be 10,000, and most views need none.
    get vms() {
      return (vms ??= vmsOf(machines, groups, requests, unreachable, sites[0]?.name));
    },
    dryRuns: operations.filter((failover) => failover.dryRun),
    tests: resources.all('TestFailover').map(testOf).sort(newestFirst),
    plans: resources
      .all('RecoveryPlan')
      .map((plan) => planOf(plan, groups))
      .sort((a, b) => byName(a.name, b.name)),
    runs: runs.filter((run) => !run.spec.dryRun),
    dryRunRuns: runs.filter((run) => run.spec.dryRun),
    decisions: resources.all('RecoveryDecision'),
    policies: resources.all('DRBDReplicationPolicy'),
    nodes: resources.all('Node'),
  };
}

export const usesDrbdOperator = (state: State) => state.zone?.spec.storageModel === 'drbd-operator';

/** The state as it is shown while nothing confirms it. Whatever was good is now unknown. */
export function asStale(state: State): State {
  const doubted = (verdict: Verdict) => (verdict.tone === 'danger' ? verdict : UNKNOWN);
  const groups = new Map(
    state.groups.map((group): [string, Group] => [
      group.id,
      {
        ...group,
        running: undefined,
        isReady: false,
        replicationHealth: 'Unknown',
        dataAtRisk: undefined,
        readiness: doubted(group.readiness),
        siteLoss: doubted(group.siteLoss),
      },
    ]),
  );
  return {
    ...state,
    isStale: true,
    groups: [...groups.values()],
    sites: state.sites.map((site) =>
      isDown(site) ? site : { ...site, status: 'Unknown', hasVmsDown: undefined, since: undefined, healthChecks: [] },
    ),
    plans: state.plans.map((plan) => ({ ...plan, readiness: doubted(plan.readiness) })),
    vms: state.vms.map((vm) => ({
      ...vm,
      power: undefined,
      status: UNKNOWN,
      ...(vm.group && { group: groups.get(vm.group.id), siteLoss: doubted(vm.siteLoss), protection: 'Unknown' }),
    })),
  };
}
