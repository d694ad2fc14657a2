import type { Deployment, Item, Status } from '../api/types';
import { parseTime, words } from '../lib/format';
import { findCondition, type Tone, type Verdict } from './status';

/** The control plane judges. The console only displays its findings. */
export type Finding = Item<Status<'ProtectionZone'>['findings']>;

/** As ProtectionZoneStatus.STALE_AFTER. */
const STALE_AFTER_MS = 60_000;

const TONES: Record<Finding['severity'], Tone> = { Critical: 'danger', Warning: 'warning', Info: 'info' };

/** For the reasons that are not plain words, or that say more about a group than that it is not ready. */
const LABELS: Record<string, string> = {
  ApiOnlyDown: 'API server down',
  AwaitingOperator: 'Manual action required',
  Frozen: 'Frozen',
  HostLost: 'Node down',
  LeftBehind: 'VMs not recovered',
  LeftBetween: 'Failover interrupted',
  NoDrbd: 'Replication not installed',
  NoSecondReplica: 'Replica behind',
  NotAnswering: 'Site unreachable',
  NotRecoverable: 'Not recoverable',
  NotReplicated: 'Running, not replicated',
  OutOfService: 'Node out of service',
  ProductionFreezes: 'Depends on the standby site',
  ReplicaNodeLost: 'Replica node down',
  SplitBrainSuspected: 'Split brain',
  StandAlone: 'Replicas disconnected',
  Unclaimed: 'No active site',
  Unprotected: 'Unprotected VMs',
  ValidationFailed: 'Validation failed',
};

export const findingVerdict = ({ severity, reason, message, details }: Finding): Verdict => ({
  tone: TONES[severity] ?? 'unknown',
  label: LABELS[reason] ?? words(reason),
  detail: [message, ...details].join('\n'),
});

export const hasLabel = ({ reason }: Finding) => Object.hasOwn(LABELS, reason);

/** The site of the node that a finding offers to recover or replace. */
export const siteOfNode = ({ action }: Finding) =>
  action?.type === 'RecoverNode' || action?.type === 'ReplaceNode' ? action.name : undefined;

/** The number of VMs that are down, if that is what a finding is about. */
export const vmsDown = (finding?: Finding) =>
  finding?.severity === 'Critical' && finding.subjects[0]?.kind === 'VirtualMachine' ? finding.count : 0;

export const subjectId = ({ namespace, name }: Item<Finding['subjects']>) =>
  namespace ? `${namespace}/${name}` : name;

export const isSilent = (reportedAt: string | undefined, now: number) =>
  !!reportedAt && now - Date.parse(reportedAt) > STALE_AFTER_MS;

/** Why nothing that is stored about a deployment is current. */
export function outageOf({ conditions, reportedAt }: Pick<Deployment, 'conditions' | 'reportedAt'>, now: number) {
  const kafka = findCondition(conditions, 'KafkaAvailable');
  if (kafka && kafka.reason !== 'AgentsReconnecting')
    return { title: 'Kafka is unavailable', since: parseTime(kafka.lastTransitionTime) };
  return isSilent(reportedAt, now)
    ? { title: 'The control plane is not reporting', since: parseTime(reportedAt) }
    : undefined;
}
