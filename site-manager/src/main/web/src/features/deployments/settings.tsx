import type { Onboarding } from '../../api/types';
import { ListField, NumberField, RadioField } from '../../components/fields';

type Policies = Pick<Onboarding['DeploymentChange'], 'failureResponse' | 'drbdActions' | 'acceptedDrbdVersions'>;

export const PolicyFields = ({ value, onChange }: { value: Policies; onChange: (changes: Policies) => void }) => (
  <>
    <RadioField
      label="When a site goes down"
      value={value.failureResponse ?? 'Manual'}
      onChange={(failureResponse) => onChange({ failureResponse })}
      choices={[
        { value: 'Manual', label: 'Wait for a user' },
        {
          value: 'Automatic',
          label: 'Fail over automatically',
          description: 'Only groups for which DRBD quorum shows that the lost site cannot write.',
        },
      ]}
    />
    <RadioField
      label="Storage commands during a recovery"
      value={value.drbdActions ?? 'Manual'}
      onChange={(drbdActions) => onChange({ drbdActions })}
      choices={[
        {
          value: 'Manual',
          label: 'Run by an administrator',
          description: 'The console shows the commands to run on each node.',
        },
        {
          value: 'Agent',
          label: 'Run by node agents',
          description: 'Required to recover without a terminal. The agents must have actions enabled.',
        },
      ]}
    />
    <ListField
      label="Accepted DRBD versions"
      placeholder="None"
      help="DRBD before 9.3.5 or 9.2.21 can lose acknowledged writes. A new deployment becomes active on such a version only if you name it here. Separate versions by commas."
      value={value.acceptedDrbdVersions ?? []}
      onChange={(acceptedDrbdVersions) => onChange({ acceptedDrbdVersions })}
    />
  </>
);

export const LimitFields = ({
  value,
  onChange,
}: {
  value: Onboarding['Limits'];
  onChange: (limits: Onboarding['Limits']) => void;
}) => (
  <div className="sr-columns sr-narrow">
    <NumberField
      label="Protection groups"
      placeholder="100"
      value={value.groups}
      onChange={(groups) => onChange({ ...value, groups })}
    />
    <NumberField
      label="Protected VMs"
      placeholder="1000"
      value={value.virtualMachines}
      onChange={(virtualMachines) => onChange({ ...value, virtualMachines })}
    />
    <NumberField
      label="Concurrent planned failovers"
      placeholder="20"
      value={value.failoversAtOnce}
      onChange={(failoversAtOnce) => onChange({ ...value, failoversAtOnce })}
    />
    <NumberField
      label="Scheduled snapshots per VM"
      placeholder="60"
      value={value.snapshotsPerVm}
      onChange={(snapshotsPerVm) => onChange({ ...value, snapshotsPerVm })}
    />
    <NumberField
      label="Event bytes per second"
      placeholder="4194304"
      value={value.eventBytesPerSecond}
      onChange={(eventBytesPerSecond) => onChange({ ...value, eventBytesPerSecond })}
    />
  </div>
);
