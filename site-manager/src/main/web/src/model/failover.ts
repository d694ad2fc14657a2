import type { Condition, Item, Status } from '../api/types';
import { byName, count, parseTime } from '../lib/format';
import type { Loss } from './loss';
import { memoized, type Resource } from './resources';
import { findCondition, type Verdict } from './status';

export type FailoverVm = Item<Status<'Failover'>['virtualMachines']>;

export interface Failover {
  name: string;
  /** The group's ID. Its namespace is `?` if the request was refused before the group was found. */
  group: string;
  type: 'Planned' | 'Emergency' | 'Repair';
  from: string;
  to: string;
  state: 'pending' | 'running' | 'completed' | 'cancelled' | 'failed';
  step: string;
  stepSince?: number;
  message: string;
  result: string;
  reason: string;
  /** Absent unless an API server verified the name. */
  requester?: string;
  requestedAt: number;
  startedAt?: number;
  finishedAt?: number;
  durations: Record<string, number>;
  vms: FailoverVm[];
  notRecovered: number;
  loss?: Loss;
  /** The expected duration. Only a dry run has one. */
  estimate?: { p50Seconds: number; basis: string };
  dryRun: boolean;
  cancelRequested: boolean;
  /** Whether ownership was transferred, after which it cannot be rolled back. */
  transferred: boolean;
  commands: NonNullable<Status<'Failover'>['manualCommands']>;
  /** Why it failed, or why a dry run would. */
  failure?: string;
  discardedBytes?: number;
  conditions: Condition[];
}

export const STEP_NAMES: Record<string, string> = {
  CheckingSafety: 'Check safety',
  Closing: 'Fence the source',
  StoppingVMs: 'Stop VMs',
  Proving: 'Verify replication',
  AwaitingOperator: 'Make disks writable',
  Granting: 'Transfer ownership',
  RemovingTaints: 'Remove taints',
  StartingVMs: 'Start VMs',
  RollingBack: 'Roll back',
};

const USUAL_STEPS = ['Closing', 'StoppingVMs', 'Proving', 'Granting', 'StartingVMs'];

function stateOf({ state, status, result }: Status<'Failover'>): Failover['state'] {
  if (state === 'Completed') return 'completed';
  if (state === 'Failed') return result?.startsWith('Cancelled') ? 'cancelled' : 'failed';
  return status === 'InProgress' ? 'running' : 'pending';
}

export const failoverOf = memoized(({ name, object: { meta, spec, status = {} } }: Resource<'Failover'>): Failover => ({
  name,
  group: status.operation?.group ?? `${spec.protectionGroupNamespace ?? '?'}/${spec.protectionGroup}`,
  type: spec.reprotect ? 'Repair' : spec.failoverType === 'emergency' ? 'Emergency' : 'Planned',
  from: status.sourceCluster ?? '',
  to: status.targetCluster ?? spec.targetCluster,
  state: stateOf(status),
  step: status.step ?? '',
  stepSince: parseTime(status.operation?.stepSince),
  message: status.message ?? '',
  result: status.result ?? '',
  reason: spec.reason ?? '',
  requester: status.orderedBy,
  requestedAt: parseTime(meta?.createdAt) ?? 0,
  startedAt: parseTime(status.startedAt),
  finishedAt: parseTime(status.finishedAt),
  durations: status.durations ?? {},
  vms: status.virtualMachines ?? [],
  notRecovered: status.virtualMachines?.filter((vm) => vm.state === 'LeftBehind').length ?? 0,
  loss: status.dataLoss,
  estimate: status.estimate,
  dryRun: !!spec.dryRun,
  cancelRequested: !!spec.cancel,
  transferred: findCondition(status.conditions, 'Granted')?.status === 'True',
  commands: status.manualCommands ?? [],
  failure: status.failure,
  discardedBytes: status.discardedBytes,
  conditions: status.conditions ?? [],
}));

/** Whether it has finished, and has recovered all VMs. */
export const hasSucceeded = ({ state, notRecovered }: Failover) => state === 'completed' && !notRecovered;

export const isOpen = (failover?: Failover) => failover?.state === 'running' || failover?.state === 'pending';

/** Green only if every VM was recovered and no data was lost. */
export function failoverVerdict(failover: Failover): Verdict {
  switch (failover.state) {
    case 'pending':
      return { tone: 'progress', label: 'Pending' };
    case 'running':
      if (failover.commands.length) return { tone: 'warning', label: 'Manual action required' };
      return { tone: 'progress', label: STEP_NAMES[failover.step] ?? 'In progress' };
    case 'cancelled':
      return { tone: 'neutral', label: 'Cancelled' };
    case 'failed':
      return { tone: 'danger', label: 'Failed' };
    case 'completed':
      if (failover.notRecovered)
        return { tone: 'warning', label: `${count(failover.notRecovered, 'VM')} not recovered` };
      if (failover.discardedBytes) return { tone: 'warning', label: 'Completed, data discarded' };
      if (failover.type === 'Repair' || failover.loss?.verdict === 'NoLoss')
        return { tone: 'success', label: 'Completed' };
      return { tone: 'warning', label: 'Completed, data may be lost' };
  }
}

/** The steps to show. A finished failover shows only those that it took. */
export function stepsOf(failover: Failover): string[] {
  const taken = (step: string) => step in failover.durations || step === failover.step;
  const hasMore = isOpen(failover) && failover.type !== 'Repair' && !taken('RollingBack');
  return Object.keys(STEP_NAMES).filter((step) => taken(step) || (hasMore && USUAL_STEPS.includes(step)));
}

/** The seconds that a step has taken so far; undefined before it starts. */
export function stepSeconds(failover: Failover, step: string, now: number): number | undefined {
  const earlier: number | undefined = failover.durations[step];
  return isOpen(failover) && failover.step === step
    ? (earlier ?? 0) + Math.max(0, now - (failover.stepSince ?? now)) / 1000
    : earlier;
}

export const elapsedSeconds = ({ startedAt, finishedAt }: { startedAt?: number; finishedAt?: number }) =>
  startedAt && finishedAt ? (finishedAt - startedAt) / 1000 : undefined;

/** The DRBD commands that running failovers wait for, as one line for each node. */
export function manualCommands(failovers: Failover[]): [node: string, line: string][] {
  const lines = new Map<string, string[]>();
  for (const { node = '', command: line } of failovers.filter(isOpen).flatMap((failover) => failover.commands)) {
    lines.set(node, [...(lines.get(node) ?? []), line]);
  }
  return [...lines].sort(([a], [b]) => byName(a, b)).map(([node, all]) => [node, all.join('; ')]);
}

export const failoverTitle = ({ type, group }: Failover) =>
  `${type === 'Repair' ? type : `${type} failover`} of ${group.split('/')[1]}`;

/** Why a step that is over did not do what its name says. Such a step has no tick. */
export function stepCaveat({ conditions, loss }: Failover, step: string): string | undefined {
  if (step === 'Closing' && findCondition(conditions, 'SourceFenced')?.status === 'Unknown') return 'Skipped';
  const override = findCondition(conditions, 'SafetyOverridden')?.reason;
  if (override && step === (override === 'TaintsRemoved' ? 'RemovingTaints' : 'Proving')) return 'Overridden';
  return step === 'Proving' && loss && loss.verdict !== 'NoLoss' ? 'Data may be lost' : undefined;
}
