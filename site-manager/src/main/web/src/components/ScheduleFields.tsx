import type { Spec } from '../api/types';
import { CheckField, TextField } from './fields';

type Schedule = Spec<'ProtectionGroup'>['testSchedule'];

export function ScheduleFields({ value, onChange }: { value: Schedule; onChange: (value: Schedule) => void }) {
  return (
    <>
      <CheckField
        label="Run test failovers on a schedule"
        value={!!value}
        onChange={(isOn) => onChange(isOn ? { cron: '0 3 1 * *' } : undefined)}
      />
      {value && (
        <div className="sr-columns sr-narrow">
          <TextField
            label="Schedule"
            isRequired
            help="In cron format. 0 3 1 * * is 03:00 on the first day of each month."
            value={value.cron}
            onChange={(cron) => onChange({ ...value, cron })}
          />
          <TextField
            label="Time zone"
            placeholder="UTC"
            help="For example, Europe/Berlin."
            value={value.timeZone ?? ''}
            onChange={(zone) => onChange({ ...value, timeZone: zone || undefined })}
          />
        </div>
      )}
    </>
  );
}
