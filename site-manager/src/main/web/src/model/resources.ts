import type { Condition, Fact, Kind, Located } from '../api/types';
import type { Finding } from './finding';
import type { Risk } from './loss';

export const QUORUM = 'quorum';

export type Availability = 'Running' | 'CannotWrite' | 'Stopped' | 'Down' | 'Unknown';

/** A ProtectionGroup, reduced by the server's ConsoleObject to what lists need. */
export interface GroupSummary {
  /** Names, with the namespace if it is not the group's. */
  vms: string[];
  running?: number;
  /** The availability of the other VMs. */
  unavailable?: Record<string, Availability>;
  /** Without those that only advise. */
  findings?: Finding[];
  activeCluster?: string;
  ownershipEpoch?: number;
  priority?: number;
  labels?: Record<string, string>;
  replication?: string;
  replicationHealth?: string;
  dataAtRisk?: Risk;
  pastRisk?: [at: string, bytes: number | null][];
  notRecovered?: string[];
  provenAt?: string;
  lastTest?: { result?: string };
  /** The namespace that the group selects VMs in. */
  vmNamespace?: string;
  ready?: boolean;
  why?: string;
  owned?: string;
  /** ReadyForEmergency, and those that report a problem. */
  conditions?: Record<string, Omit<Condition, 'type'>>;
}

type Facts = { [K in Exclude<Kind, 'ProtectionGroup'>]: Fact<K> };

interface Objects extends Facts {
  Cluster: { reachable?: boolean };
  Node: { ready?: boolean; unschedulable?: boolean; taints?: string[] };
  VirtualMachine: { printableStatus?: string; unprotectable?: string[] };
  ProtectionGroup: GroupSummary;
}

export type Resource<K extends keyof Objects> = Located<Objects[K]>;

/** The resources of one deployment. The list of a kind keeps its identity until one of them changes. */
export class Resources {
  private readonly kinds = new Map<string, { byKey: Map<string, Located<unknown>>; list?: Located<unknown>[] }>();

  /** A resource without an object was deleted. */
  put(resource: Located<unknown>) {
    const byKey = this.kinds.get(resource.kind)?.byKey ?? new Map<string, Located<unknown>>();
    const key = `${resource.cluster}/${resource.namespace}/${resource.name}`;
    if (resource.object) byKey.set(key, resource);
    else byKey.delete(key);
    this.kinds.set(resource.kind, { byKey });
  }

  all<K extends keyof Objects>(kind: K): Resource<K>[] {
    const entry = this.kinds.get(kind);
    return (entry ? (entry.list ??= [...entry.byKey.values()]) : []) as Resource<K>[];
  }
}

/** Remembers the result for each argument, so that a change of one resource does not convert all others again. */
export function memoized<A extends object, R>(compute: (argument: A) => R): (argument: A) => R {
  const results = new WeakMap<A, R>();
  return (argument) => {
    if (!results.has(argument)) results.set(argument, compute(argument));
    return results.get(argument) as R;
  };
}
