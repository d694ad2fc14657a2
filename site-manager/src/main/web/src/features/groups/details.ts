import type { AtSite } from '../../api/client';
import { API_GROUP, manifest } from '../../api/manifests';
import { useDetails } from '../../api/queries';
import type { Fact, Item, Located, Spec, Status } from '../../api/types';
import { useDeployment } from '../../feed/context';
import { byCurrency, type Group } from '../../model/group';
import { QUORUM } from '../../model/resources';

export type GroupSpec = Spec<'ProtectionGroup'>;
export type Member = Item<GroupSpec['virtualMachines']>;
export type MemberStatus = Item<Status<'ProtectionGroup'>['virtualMachines']>;
export type StoredGroup = Located<Fact<'ProtectionGroup'>>;

export interface GroupDetails {
  /** The object with the most current status. */
  current: StoredGroup;
  /** The object that the others are copies of, if it still exists. */
  original?: StoredGroup;
  /** The object that an edit must go to. */
  editable: StoredGroup;
}

export function detailsOf(
  objects: StoredGroup[],
  group: Pick<Group, 'namespace'>,
  unreachable: Set<string>,
): GroupDetails | undefined {
  const compare = byCurrency(unreachable);
  // A group on the quorum cluster may have the same name, but the VMs of another namespace.
  const namespaceOf = ({ cluster, namespace, object }: StoredGroup) =>
    cluster === QUORUM ? (object.spec.virtualMachines?.[0]?.namespace ?? group.namespace) : namespace;
  const own = objects
    .filter((one) => namespaceOf(one) === group.namespace)
    .sort((a, b) => compare([a.cluster, a.object.status ?? {}], [b.cluster, b.object.status ?? {}]));
  const central = own.find((one) => one.cluster === QUORUM);
  const original = central ?? own.find((one) => !one.object.meta?.annotations?.[`${API_GROUP}/copy-of`]);
  return own.length ? { current: own[0], original, editable: central ?? own[0] } : undefined;
}

export function useGroupDetails(group: Group) {
  const { name, state } = useDeployment();
  const query = useDetails<Fact<'ProtectionGroup'>>(name, ['groups', group.namespace, group.name]);
  return { query, details: query.data && !query.error ? detailsOf(query.data, group, state.unreachable) : undefined };
}

export const siteOf = ({ cluster, namespace }: StoredGroup): AtSite | undefined =>
  cluster === QUORUM ? undefined : { site: cluster, namespace };

export const placeOf = ({ cluster, namespace }: Pick<StoredGroup, 'cluster' | 'namespace'>) =>
  `namespace ${namespace} on ${cluster === QUORUM ? 'the quorum cluster' : cluster}`;

export function manifestOf({ namespace, name, object }: StoredGroup, spec = object.spec) {
  const plain = manifest('ProtectionGroup', namespace, name, spec);
  return { ...plain, metadata: { ...plain.metadata, labels: object.labels } };
}

export const DEFAULT_BOOT_GROUP = 3;

/** The members in start order. A VM starts after all lower boot groups, and after the VMs that it depends on. */
export function bootStages(members: Member[]): Member[][] {
  const bootGroup = (member: Member) => member.bootGroup ?? DEFAULT_BOOT_GROUP;
  const stages: Member[][] = [];
  let waiting = members;
  while (waiting.length) {
    const names = new Set(waiting.map((member) => member.name));
    const first = Math.min(...waiting.map(bootGroup));
    const ready = waiting.filter(
      (member) => bootGroup(member) === first && !member.dependsOn?.some((name) => names.has(name)),
    );
    if (!ready.length) break;
    stages.push(ready);
    waiting = waiting.filter((member) => !ready.includes(member));
  }
  return stages;
}

/** Members that can never start, because they depend on each other or on a later boot group. */
export function deadlocked(members: Member[]): string[] {
  const ordered = new Set(bootStages(members).flat());
  return members.filter((member) => !ordered.has(member)).map((member) => member.name);
}
