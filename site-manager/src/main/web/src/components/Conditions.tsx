import type { Condition } from '../api/types';
import { parseTime, words } from '../lib/format';
import { conditionTone, SEVERITY, type Verdict } from '../model/status';
import { SimpleTable } from './SimpleTable';
import { Status } from './Status';
import { Message, NONE, Secondary, Subtle, Time } from './Text';

/** What a condition means when it is true, and when it is false. Conditions that are not listed are shown by their type. */
const MEANINGS: Record<string, [string, string]> = {
  Contested: ['Conflicting edits', 'No conflicting edits'],
  Fenced: ['Standby site fenced', 'Standby site not fenced'],
  Granted: ['Ownership transferred', 'Ownership not transferred'],
  LeftBehind: ['VMs not recovered', 'All VMs recovered'],
  LockHeld: ['Lock held', 'Lock not held'],
  MeetsObjective: ['Meets the RTO', 'Misses the RTO'],
  Owned: ['Has an active site', 'Has no active site'],
  PowerContested: ['Power state conflict', 'No power state conflict'],
  Reachable: ['Reachable by clients', 'Not reachable by clients'],
  ReadyForEmergency: ['Ready for a site loss', 'Not ready for a site loss'],
  ReadyForFailover: ['Ready for a planned failover', 'Not ready for a planned failover'],
  ReplicationHealthy: ['Replication healthy', 'Replication degraded'],
  Reprotecting: ['Resyncing', 'No resync needed'],
  SitesHealthy: ['Sites healthy', 'A site is unhealthy'],
  SplitBrainSuspected: ['Split brain suspected', 'No split brain'],
  Synced: ['Resources synced', 'Resources not synced'],
  Tested: ['Tested recently', 'No recent successful test'],
  ToleratesStandbyLoss: ['Runs without the standby site', 'Depends on the standby site'],
  ValidationFailed: ['Validation failed', 'Valid'],
};

export function conditionLabel({ type, status, reason }: Condition): string {
  if (reason === 'StandAlone' || reason === 'ReplicasDiffer') return 'Replicas need a repair';
  const [whenTrue, whenFalse] = MEANINGS[type] ?? [words(type), `${words(type)}: no`];
  return status === 'True' ? whenTrue : status === 'False' ? whenFalse : `${whenTrue}: unknown`;
}

/** Problems come first. The conditions of an operation stay in order, and are false until it gets that far. */
export function Conditions({ conditions = [], ofOperation }: { conditions?: Condition[]; ofOperation?: boolean }) {
  if (!conditions.length) return <Subtle>The control plane has not reported any conditions yet.</Subtle>;
  const verdict = (one: Condition): Verdict => ({
    label: conditionLabel(one),
    tone: ofOperation && one.status === 'False' ? 'neutral' : conditionTone(one),
  });
  const rows = ofOperation
    ? conditions
    : conditions.toSorted((a, b) => SEVERITY[conditionTone(a)] - SEVERITY[conditionTone(b)]);
  return (
    <SimpleTable
      label="Conditions"
      rows={rows}
      rowKey={({ type }) => type}
      columns={[
        {
          title: 'Condition',
          width: 30,
          cell: (one) => (
            <span title={`${one.type}=${one.status} (${one.reason})`}>
              <Status {...verdict(one)} />
            </span>
          ),
        },
        {
          title: 'Details',
          cell: (one) => (
            <>
              {one.message ? <Message text={one.message} /> : NONE}
              {verdict(one).tone === 'warning' && one.reason && <Secondary>Reason: {one.reason}</Secondary>}
            </>
          ),
        },
        { title: 'Since', width: 15, cell: ({ lastTransitionTime }) => <Time at={parseTime(lastTransitionTime)} /> },
      ]}
    />
  );
}
