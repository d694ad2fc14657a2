import { byName, parseTime, words } from '../lib/format';
import { type Failover, isOpen } from './failover';
import { type Finding, findingVerdict, hasLabel, subjectId } from './finding';
import type { Risk } from './loss';
import { type Availability, type GroupSummary, QUORUM, type Resource } from './resources';
import { isDown, type Site, siteNamed } from './site';
import { SEVERITY, type Verdict } from './status';

export interface Group {
  /** `<namespace of its VMs>/<name>`. */
  id: string;
  namespace: string;
  name: string;
  vms: string[];
  /** Absent while no site owns the group. */
  activeSite?: string;
  /** Its active site is down. */
  isStranded?: boolean;
  /** The VMs that run and can write. Absent if nothing is known of any VM. */
  running?: number;
  unavailable: Record<string, Availability>;
  findings: Finding[];
  /** VMs that the last failover did not recover. They are fenced at both sites. */
  notRecovered: string[];
  priority: number;
  labels: Record<string, string>;
  replication?: string;
  replicationHealth?: string;
  dataAtRisk?: Risk;
  pastRisk: NonNullable<GroupSummary['pastRisk']>;
  conditions: NonNullable<GroupSummary['conditions']>;
  /** Whether a planned failover would be accepted. */
  isReady: boolean;
  /** The worst finding, or else whether it is ready. */
  readiness: Verdict;
  /** What the loss of the active site would mean. */
  siteLoss: Verdict;
  lastFailover?: Failover;
  lastTest?: GroupSummary['lastTest'];
  testedAt?: number;
}

type Copy = Resource<'ProtectionGroup'>;

const SITE_LOSS: Record<string, Verdict> = {
  Unattended: { tone: 'success', label: 'Recoverable' },
  ReadyForEmergency: { tone: 'success', label: 'Recoverable' },
  ConfirmationNeeded: { tone: 'info', label: 'Recoverable with confirmation' },
  DataAtRisk: { tone: 'warning', label: 'Data at risk' },
  StandbyUnreachable: { tone: 'warning', label: 'No standby site' },
};

function siteLossOf({ conditions = {} }: GroupSummary, active?: Site): Verdict {
  // While the site is down, a risk has become an outage.
  const failing = isDown(active) ? 'danger' : 'warning';
  if (conditions.ValidationFailed)
    return { tone: failing, label: 'Validation failed', detail: conditions.ValidationFailed.message };
  const condition = conditions.ReadyForEmergency;
  if (condition?.reason === 'NotRecoverable')
    return { tone: failing, label: 'Not recoverable', detail: condition.message };
  return {
    ...(SITE_LOSS[condition?.reason ?? ''] ?? { tone: 'unknown', label: 'Unknown' }),
    detail: condition?.message,
  };
}

function readinessOf(
  { findings = [], ready, why, owned, conditions }: GroupSummary,
  active?: Site,
  last?: Failover,
): Verdict {
  if (last?.state === 'running')
    return { tone: 'progress', label: last.type === 'Repair' ? 'Repairing' : 'Failing over', detail: last.message };
  if (isDown(active)) return { tone: 'danger', label: 'Down' };
  const worst = findings.map(findingVerdict).at(0);
  const isResyncing = conditions?.Reprotecting?.reason === 'Syncing';
  if (worst && (worst.tone === 'danger' || (!ready && hasLabel(findings[0]))))
    return isResyncing && findings[0].reason === 'NoSecondReplica'
      ? { ...worst, label: 'Resyncing', detail: why }
      : worst;
  const detail = worst?.detail ?? (why || owned);
  if (ready === undefined)
    return {
      tone: 'unknown',
      label: 'Pending',
      detail: detail ?? 'Waiting for the control plane to reconcile this group.',
    };
  return {
    tone: ready && !worst ? 'success' : 'warning',
    label: !ready ? 'Not ready' : worst ? 'Ready with warnings' : 'Ready',
    detail,
  };
}

export const availabilityOf = ({ running, unavailable }: Group, vm: string): Availability =>
  running === undefined ? 'Unknown' : Object.hasOwn(unavailable, vm) ? unavailable[vm] : 'Running';

export const hasSplitBrain = ({ conditions }: Pick<Group, 'conditions'>) =>
  conditions.SplitBrainSuspected?.reason === 'Diverged';

/** Whether replicas have stopped connecting, so that a repair is required. */
export const needsRepair = (group: Group) =>
  group.conditions.Reprotecting?.reason === 'StandAlone' || replicasDiffer(group);

/** Connected replicas differ, and only a user can tell which copy is correct. */
export const replicasDiffer = (group: Group) => group.conditions.Reprotecting?.reason === 'ReplicasDiffer';

export const isRecoverable = ({ tone }: Verdict) => tone === 'success' || tone === 'info';

export const isBusy = (group: Group) => isOpen(group.lastFailover);

export const replicationVerdict = ({ replicationHealth: health = 'Unknown' }: Group): Verdict => ({
  tone: health === 'Healthy' ? 'success' : health === 'Degraded' ? 'warning' : 'unknown',
  label: words(health),
});

/** A group that is defined on the quorum cluster belongs to the namespace of its VMs. */
function namespaceOf({ cluster, namespace, object }: Copy): string {
  if (cluster !== QUORUM) return namespace;
  return object.vms[0]?.includes('/') ? object.vms[0].split('/')[0] : (object.vmNamespace ?? namespace);
}

/** Orders the objects of one group, the most current first. An unreachable or returning site has an old status. */
export function byCurrency(unreachable: Set<string>) {
  const rank = (
    cluster: string,
    { ownershipEpoch = 0, activeCluster }: { ownershipEpoch?: number; activeCluster?: string },
  ) => [
    Number(cluster !== QUORUM),
    Number(!unreachable.has(cluster)),
    ownershipEpoch,
    Number(activeCluster === cluster),
  ];
  return (a: Parameters<typeof rank>, b: Parameters<typeof rank>) => {
    const [first, second] = [rank(...a), rank(...b)];
    return second.map((value, index) => value - first[index]).find((difference) => difference !== 0) ?? 0;
  };
}

/** The groups, the most urgent first. `failovers` are sorted newest first. */
export function groupsOf(
  copies: Copy[],
  sites: Site[],
  unreachable: Set<string>,
  failovers: Failover[],
  reported: Finding[],
): Group[] {
  // Only the deployment has these, because they depend on the time.
  const missed = reported.filter(({ reason }) => reason === 'RecoveryPointMissed');
  const compare = byCurrency(unreachable);
  const current = new Map<string, Copy>();
  for (const copy of copies) {
    const id = `${namespaceOf(copy)}/${copy.name}`;
    const known = current.get(id);
    if (!known || compare([copy.cluster, copy.object], [known.cluster, known.object]) < 0) current.set(id, copy);
  }
  const last = new Map<string, Failover>();
  for (const failover of failovers) {
    const known = last.get(failover.group);
    const counts = failover.state !== 'failed' || failover.startedAt;
    if (counts && (!known || (failover.state === 'running' && known.state !== 'running')))
      last.set(failover.group, failover);
  }
  const groups = [...current].map(([id, copy]): Group => {
    const { object } = copy;
    const { unavailable = {} } = object;
    const isKnown =
      !unreachable.has(object.activeCluster ?? '') &&
      (!!object.running || Object.values(unavailable).some((one) => one !== 'Unknown'));
    return {
      id,
      namespace: namespaceOf(copy),
      name: copy.name,
      vms: object.vms.map((vm) => vm.slice(vm.indexOf('/') + 1)),
      activeSite: object.activeCluster,
      isStranded: isDown(siteNamed(sites, object.activeCluster)),
      running: isKnown ? object.running : undefined,
      unavailable,
      findings: [...missed.filter(({ about }) => about && subjectId(about) === id), ...(object.findings ?? [])],
      isReady: !!object.ready,
      notRecovered: object.notRecovered ?? [],
      priority: object.priority ?? 3,
      labels: object.labels ?? {},
      replication: object.replication,
      replicationHealth: object.replicationHealth,
      dataAtRisk: object.dataAtRisk,
      pastRisk: object.pastRisk ?? [],
      conditions: object.conditions ?? {},
      readiness: readinessOf(object, siteNamed(sites, object.activeCluster), last.get(id)),
      siteLoss: siteLossOf(object, siteNamed(sites, object.activeCluster)),
      lastFailover: last.get(id),
      lastTest: object.lastTest,
      testedAt: parseTime(object.provenAt),
    };
  });
  return groups.sort((a, b) => SEVERITY[a.readiness.tone] - SEVERITY[b.readiness.tone] || byName(a.id, b.id));
}
