import type { Spec } from '../api/types';
import { CheckField, NumberField, TextField } from './fields';
import { KeepNetworksFields } from './KeepNetworksFields';

type TestSchedule = Spec<'ProtectionGroup'>['testSchedule'];
type SnapshotSchedule = Spec<'ProtectionGroup'>['snapshots'];

interface Props<T> {
  value: T;
  onChange: (value: T) => void;
}

function TimeFields<T extends { cron: string; timeZone?: string }>({
  labels,
  example,
  value,
  onChange,
}: Props<T> & { labels: [cron: string, zone: string]; example: string }) {
  return (
    <>
      <TextField
        label={labels[0]}
        isRequired
        help={`In cron format. ${example}`}
        value={value.cron}
        onChange={(cron) => onChange({ ...value, cron })}
      />
      <TextField
        label={labels[1]}
        placeholder="UTC"
        help="For example, Europe/Berlin."
        value={value.timeZone ?? ''}
        onChange={(zone) => onChange({ ...value, timeZone: zone || undefined })}
      />
    </>
  );
}

export function ScheduleFields({ value, onChange, hasProbes }: Props<TestSchedule> & { hasProbes?: boolean }) {
  return (
    <>
      <CheckField
        label="Run test failovers on a schedule"
        value={!!value}
        onChange={(isOn) => onChange(isOn ? { cron: '0 3 1 * *' } : undefined)}
      />
      {value && (
        <div className="sr-columns sr-narrow">
          <TimeFields
            labels={['Schedule', 'Time zone']}
            example="0 3 1 * * is 03:00 on the first day of each month."
            value={value}
            onChange={onChange}
          />
        </div>
      )}
      {value && (
        <KeepNetworksFields
          value={value}
          onChange={(networks) => onChange({ ...value, ...networks })}
          hasProbes={hasProbes ?? !!value.verification?.probes}
        />
      )}
    </>
  );
}

export function SnapshotFields({ value, onChange }: Props<SnapshotSchedule>) {
  return (
    <>
      <CheckField
        label="Take snapshots on a schedule"
        help="Replication also copies mistakes. With snapshots, you can go back to an earlier time. Each one pauses the VM's writes briefly, and the first is taken at once."
        value={!!value}
        onChange={(isOn) => onChange(isOn ? { cron: '0 2 * * *' } : undefined)}
      />
      {value && (
        <div className="sr-columns sr-narrow">
          <TimeFields
            labels={['Snapshot schedule', 'Time zone of snapshots']}
            example="0 2 * * * is 02:00 each day."
            value={value}
            onChange={onChange}
          />
          <NumberField
            label="Snapshots to keep"
            placeholder="7"
            help="For each VM, from 1 to 60."
            value={value.keep}
            onChange={(keep) => onChange({ ...value, keep })}
          />
        </div>
      )}
    </>
  );
}
