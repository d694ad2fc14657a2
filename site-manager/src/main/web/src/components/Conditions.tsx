import type { Condition } from '../api/types';
import { parseTime, words } from '../lib/format';
import { conditionTone } from '../model/status';
import { SimpleTable } from './SimpleTable';
import { Status } from './Status';
import { Message, Secondary, Subtle, Time } from './Text';

/** Conditions that are not listed here are shown by their type. */
const TITLES: Record<string, string> = {
  Owned: 'Has an active site', Fenced: 'Standby site fenced', Synced: 'Resources synced', ReadyForFailover: 'Ready for a planned failover', ReadyForEmergency: 'Ready for a site loss',
  ToleratesStandbyLoss: 'Survives losing the standby site', Reprotecting: 'Resync or repair needed', LeftBehind: 'VMs not recovered', Contested: 'Conflicting edits',
  PowerContested: 'Power state conflict', Granted: 'Ownership transferred', LockHeld: 'Lock acquired', MeetsObjective: 'Meets the RTO',
};

export const conditionTitle = (type: string) => TITLES[type] ?? words(type);

export function Conditions({ conditions = [] }: { conditions?: Condition[] }) {
  if (!conditions.length) return <Subtle>The control plane has not reported any conditions yet.</Subtle>;
  return (
    <SimpleTable label="Conditions" rows={conditions} rowKey={({ type }) => type} columns={[
      { title: 'Condition', width: 25, cell: ({ type }) => <span title={type}>{conditionTitle(type)}</span> },
      { title: 'Status', width: 10, cell: (one) => <Status tone={conditionTone(one)} label={{ True: 'Yes', False: 'No' }[one.status] ?? 'Unknown'} /> },
      { title: 'Details', cell: ({ message, reason }) => <>{message && <Message text={message} />}{reason && <Secondary>Reason: {reason}</Secondary>}</> },
      { title: 'Since', width: 15, cell: ({ lastTransitionTime }) => <Time at={parseTime(lastTransitionTime)} /> },
    ]} />
  );
}
