import { Status, StatusIcon } from '../../components/Status';
import { Ago } from '../../components/Text';
import { count } from '../../lib/format';
import type { Group } from '../../model/group';

export const RunningVms = ({ group: { running, vms } }: { group: Group }) =>
  running === undefined
    ? `${count(vms.length, 'VM')}, state unknown`
    : `${running} of ${count(vms.length, 'VM')} running`;

export function LastTest({ group: { lastTest, testedAt, conditions } }: { group: Group }) {
  if (lastTest?.result === 'Failed') return <Status tone="danger" label="Failed" detail={conditions.Tested?.message} />;
  if (!testedAt) return <Status tone="neutral" label="Never" />;
  const isOverdue = conditions.Tested?.status === 'False';
  return (
    <span className="sr-status">
      <StatusIcon tone={isOverdue ? 'warning' : 'success'} />
      <span>
        <Ago at={testedAt} />
        {isOverdue && ', overdue'}
      </span>
    </span>
  );
}
