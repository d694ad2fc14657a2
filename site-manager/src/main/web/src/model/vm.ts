import { byName, words } from '../lib/format';
import { availabilityOf, type Group, isRecoverable } from './group';
import { type Availability, memoized, type Resource } from './resources';
import { findCondition, UNKNOWN, type Verdict } from './status';

export const PROTECTIONS = ['Protected', 'At risk', 'Unknown', 'Unprotected'] as const;

export interface Vm {
  id: string;
  namespace: string;
  name: string;
  group?: Group;
  /** Where it runs, or would run. */
  site?: string;
  /** KubeVirt's status; absent if the site is unreachable. */
  power?: string;
  status: Verdict;
  protection: (typeof PROTECTIONS)[number];
  siteLoss: Verdict;
  /** Disks that cannot be replicated. */
  unprotectable: string[];
  request?: ProtectionRequest;
}

/** The progress of putting DRBD underneath a VM's disks, under the DRBD Operator model. */
export interface ProtectionRequest {
  name: string;
  uid: string;
  done: boolean;
  verdict: Verdict;
  percent?: number;
}

export const AVAILABILITY: Record<Availability, Verdict> = {
  Running: { tone: 'success', label: 'Running' },
  CannotWrite: { tone: 'danger', label: 'Cannot write' },
  Stopped: { tone: 'neutral', label: 'Stopped' },
  Down: { tone: 'danger', label: 'Down' },
  Unknown: UNKNOWN,
};

const NOT_IN_A_GROUP: Verdict = { tone: 'neutral', label: 'Not protected' };
const NOT_RECOVERED: Verdict = {
  tone: 'danger',
  label: 'Not recovered',
  detail: 'The last failover did not recover this VM. It starts only when another failover does.',
};
const PHASES: Record<string, string> = { CreatingDRBD: 'Preparing disks', Protected: 'Replicated' };

function requestOf({ name, object: { meta, status = {} } }: Resource<'ProtectionRequest'>): ProtectionRequest {
  const phase = status.phase ?? 'Pending';
  const detail = (phase === 'Syncing' && findCondition(status.conditions, 'Syncing')?.message) || status.message;
  const percent = phase === 'Syncing' ? status.sync?.percent : undefined;
  const done = phase === 'Protected' && !meta?.deletedAt;
  // The phase stays Protected through later faults, which only the message names.
  const hasFault = done && !status.message?.startsWith('all writes are replicated');
  return {
    name,
    uid: meta?.uid ?? '',
    done,
    percent,
    verdict: {
      tone: phase === 'Failed' ? 'danger' : hasFault ? 'warning' : done ? 'success' : 'progress',
      label: meta?.deletedAt ? 'Removing' : hasFault ? 'Needs attention' : (PHASES[phase] ?? words(phase)),
      detail,
    },
  };
}

function protectionOf(siteLoss: Verdict, availability: Availability): Vm['protection'] {
  if (availability === 'Down' || availability === 'CannotWrite') return 'At risk';
  if (isRecoverable(siteLoss)) return availability === 'Unknown' ? 'Unknown' : 'Protected';
  return siteLoss.tone === 'unknown' ? 'Unknown' : 'At risk';
}

/** The objects of each VM at both sites, sorted by its ID. */
const inventory = memoized((resources: Resource<'VirtualMachine'>[]) => {
  const byId = new Map<string, Resource<'VirtualMachine'>[]>();
  for (const vm of resources) {
    const id = `${vm.namespace}/${vm.name}`;
    byId.set(id, [...(byId.get(id) ?? []), vm]);
  }
  return new Map([...byId].sort(([a], [b]) => byName(a, b)));
});

export function vmsOf(
  resources: Resource<'VirtualMachine'>[],
  groups: Group[],
  requests: Resource<'ProtectionRequest'>[],
  unreachable: Set<string>,
  primary?: string,
): Vm[] {
  const groupOf = new Map<string, Group>();
  for (const group of groups) for (const vm of group.vms) groupOf.set(`${group.namespace}/${vm}`, group);
  const requested = new Map(
    requests.map((one) => [`${one.object.spec.vmNamespace}/${one.object.spec.vmName}`, requestOf(one)]),
  );
  return Array.from(inventory(resources), ([id, copies]): Vm => {
    const group = groupOf.get(id);
    const home = group
      ? copies.find((copy) => copy.cluster === (group.activeSite ?? group.lastFailover?.from))
      : (copies.find((copy) => copy.object.printableStatus === 'Running') ??
        copies.find((copy) => copy.cluster === primary) ??
        copies[0]);
    const { namespace, name, object } = home ?? copies[0];
    const power = home && !unreachable.has(home.cluster) ? object.printableStatus : undefined;
    const siteLoss = !group ? NOT_IN_A_GROUP : group.notRecovered.includes(name) ? NOT_RECOVERED : group.siteLoss;
    return {
      id,
      namespace,
      name,
      group,
      siteLoss,
      site: siteLoss === NOT_RECOVERED ? undefined : home?.cluster,
      power,
      // Nothing checks whether an unprotected VM can write, so it is never green.
      status: group
        ? AVAILABILITY[availabilityOf(group, name)]
        : power
          ? { tone: 'neutral', label: words(power) }
          : UNKNOWN,
      protection: group?.isStranded
        ? 'At risk'
        : group
          ? protectionOf(siteLoss, availabilityOf(group, name))
          : 'Unprotected',
      unprotectable: object.unprotectable ?? [],
      request: requested.get(id),
    };
  });
}
