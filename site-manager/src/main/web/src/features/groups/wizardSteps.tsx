import {
  Content,
  Form,
  FormGroup,
  FormSelect,
  FormSelectOption,
  HelperText,
  HelperTextItem,
  Title,
} from '@patternfly/react-core';
import { useDetails } from '../../api/queries';
import { DataTable } from '../../components/DataTable';
import { CheckField, NumberField, RadioField, SelectField } from '../../components/fields';
import { MultiSelect } from '../../components/MultiSelect';
import { ScheduleFields, SnapshotFields } from '../../components/ScheduleFields';
import { SimpleTable } from '../../components/SimpleTable';
import { Empty, Loaded } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { NONE, Subtle } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { count, number } from '../../lib/format';
import { usesDrbdOperator } from '../../model/state';
import type { Vm } from '../../model/vm';
import { BootOrder } from './BootOrder';
import { DEFAULT_BOOT_GROUP, type GroupSpec, type Member } from './details';
import { DnsNames } from './DnsNames';
import { type DiskFact, obstacles } from './eligibility';

export const MAX_MEMBERS = 256;

interface MembersProps {
  members: Member[];
  onChange: (members: Member[]) => void;
}

export function PickVms({
  namespace,
  groupId,
  members,
  onChange,
}: MembersProps & { namespace: string; groupId?: string }) {
  const { name, state } = useDeployment();
  const query = useDetails<DiskFact>(name, ['namespaces', namespace, 'disks']);
  const keys = new Set(members.map((member) => member.name));
  const vms = state.vms.filter((vm) => vm.namespace === namespace);
  // A member that does not exist is listed, so that it can be removed.
  const rows: (Vm | { name: string })[] = [
    ...[...keys].filter((member) => !vms.some((vm) => vm.name === member)).map((member) => ({ name: member })),
    ...vms,
  ];
  const select = (next: Set<string>) =>
    onChange([
      ...members
        .filter((member) => next.has(member.name))
        .map((member) => {
          const dependsOn = member.dependsOn?.filter((other) => next.has(other));
          return { ...member, dependsOn: dependsOn?.length ? dependsOn : undefined };
        }),
      ...[...next].filter((member) => !keys.has(member)).map((member) => ({ name: member, namespace })),
    ]);
  return (
    <Loaded query={query} what="the VMs">
      {(facts) => {
        const obstacleOf = obstacles(facts, usesDrbdOperator(state));
        const obstacle = (row: (typeof rows)[number]) =>
          !('id' in row)
            ? 'This VM does not exist'
            : groupId && row.group?.id === groupId
              ? undefined
              : obstacleOf(row);
        return (
          <>
            {members.length > MAX_MEMBERS && (
              <Notice tone="danger" title={`A group can have at most ${MAX_MEMBERS} VMs`} />
            )}
            <DataTable
              label="VMs"
              rows={rows}
              rowKey={(row) => row.name}
              selection={{ keys, onChange: select, canSelect: (row) => keys.has(row.name) || !obstacle(row) }}
              toolbar={() => <span className="sr-toolbar-text">{number(members.length)} selected</span>}
              columns={[
                { title: 'Name', width: 30, cell: (row) => row.name },
                { title: 'Site', width: 20, cell: (row) => ('id' in row && row.site) || NONE },
                {
                  title: 'Eligibility',
                  cell: (row) => {
                    const why = obstacle(row);
                    return <Status tone={why ? 'neutral' : 'success'} label={why ?? 'Can be protected'} />;
                  },
                },
              ]}
              empty={
                <Empty isSmall title="No VMs">
                  The namespace {namespace} has no VMs.
                </Empty>
              }
            />
          </>
        );
      }}
    </Loaded>
  );
}

export function OrderVms({ members, onChange }: MembersProps) {
  const change = (member: Member, changes: Partial<Member>) =>
    onChange(members.map((one) => (one === member ? { ...one, ...changes } : one)));
  return (
    <div className="sr-stack">
      <Content component="p">
        Boot groups start in order from 1 to 5, and stop in reverse order. Within one, a VM can wait for others.
      </Content>
      <SimpleTable
        label={`Boot order of ${count(members.length, 'VM')}`}
        rows={members}
        rowKey={(member) => member.name}
        columns={[
          { title: 'VM', width: 25, cell: (member) => member.name },
          {
            title: 'Boot group',
            width: 15,
            cell: (member) => (
              <FormSelect
                aria-label={`Boot group of ${member.name}`}
                value={member.bootGroup ?? DEFAULT_BOOT_GROUP}
                onChange={(_, value) => change(member, { bootGroup: Number(value) })}
              >
                {[1, 2, 3, 4, 5].map((value) => (
                  <FormSelectOption key={value} value={value} label={String(value)} />
                ))}
              </FormSelect>
            ),
          },
          {
            title: 'Starts after',
            width: 30,
            cell: (member) => (
              <MultiSelect
                label={`${member.name} starts after`}
                placeholder="No other VM"
                options={members.filter((one) => one !== member).map((one) => one.name)}
                value={member.dependsOn ?? []}
                onChange={(names) => change(member, { dependsOn: names.length ? names : undefined })}
              />
            ),
          },
          {
            title: 'Ready when',
            cell: (member) => (
              <FormSelect
                aria-label={`Readiness of ${member.name}`}
                value={member.readiness ?? 'Ready'}
                onChange={(_, value) => change(member, { readiness: value === 'GuestAgent' ? value : undefined })}
              >
                <FormSelectOption value="Ready" label="Probe succeeds" />
                <FormSelectOption value="GuestAgent" label="Agent connects" />
              </FormSelect>
            ),
          },
        ]}
      />
      <Title headingLevel="h2" size="md">
        Resulting order
      </Title>
      {members.length ? <BootOrder members={members} /> : <Subtle>No VMs are listed.</Subtle>}
    </div>
  );
}

const INCLUDED = [
  ['Namespace', 'Namespace'],
  ['Services', 'Services'],
  ['Routes', 'Ingresses and routes'],
  ['NetworkPolicies', 'Network policies'],
] as const;

function IncludedResources({
  value = [],
  onChange,
}: {
  value: GroupSpec['include'];
  onChange: (value: GroupSpec['include']) => void;
}) {
  return (
    <FormGroup role="group" isStack fieldId="included-resources" label="Also sync to the standby site">
      {INCLUDED.map(([kind, label]) => (
        <CheckField
          key={kind}
          label={label}
          value={value.includes(kind)}
          onChange={(isChecked) => {
            const kinds = isChecked ? [...value, kind] : value.filter((one) => one !== kind);
            onChange(kinds.length ? kinds : undefined);
          }}
        />
      ))}
      <HelperText>
        <HelperTextItem>
          Lets clients reach the VMs after a failover. The control plane needs its network role at both sites.
        </HelperTextItem>
      </HelperText>
    </FormGroup>
  );
}

export function Options({ spec, onChange }: { spec: GroupSpec; onChange: (changes: Partial<GroupSpec>) => void }) {
  const { state } = useDeployment();
  return (
    <Form isWidthLimited onSubmit={(event) => event.preventDefault()}>
      <SelectField
        label="Priority"
        help="Decides which groups start first when several fail over at once."
        value={String(spec.priority ?? 3)}
        onChange={(value) => onChange({ priority: Number(value) })}
        choices={['1 (highest)', '2', '3 (default)', '4', '5 (lowest)'].map((label) => ({ value: label[0], label }))}
      />
      <RadioField
        label="Power state"
        value={spec.vmPower === 'Owner' ? 'Owner' : 'Group'}
        onChange={(vmPower) => onChange({ vmPower })}
        choices={[
          {
            value: 'Group',
            label: 'Controlled by the group',
            description:
              spec.desiredState === 'stopped'
                ? 'All VMs are kept stopped, because the group is set to stopped.'
                : 'All VMs are kept running. A VM that is stopped is started again.',
          },
          {
            value: 'Owner',
            label: 'Controlled by each owner',
            description: 'A VM that is stopped stays off, and fails over without being started.',
          },
        ]}
      />
      <RadioField
        label="Shutdown in a planned failover"
        value={spec.shutdown ?? 'Guest'}
        onChange={(shutdown) => onChange({ shutdown })}
        choices={[
          { value: 'Guest', label: 'Normal', description: 'Each guest shuts down.' },
          {
            value: 'Quiesce',
            label: 'Fast',
            description:
              'The guest agent freezes the file systems, and the VM is powered off. Applications recover as after a power failure.',
          },
        ]}
      />
      <NumberField
        label="Recovery point objective (RPO) in seconds"
        help="You are alerted if replication is interrupted for longer."
        value={spec.rpoSeconds}
        onChange={(rpoSeconds) => onChange({ rpoSeconds: rpoSeconds || undefined })}
      />
      <IncludedResources value={spec.include} onChange={(include) => onChange({ include })} />
      <DnsNames value={spec.dns} onChange={(dns) => onChange({ dns })} />
      <CheckField
        label="Revert changes to synced resources at the standby site"
        help="Otherwise, such drift is only reported."
        value={spec.driftPolicy !== 'Report'}
        onChange={(value) => onChange({ driftPolicy: value ? 'Mend' : 'Report' })}
      />
      <ScheduleFields value={spec.testSchedule} onChange={(testSchedule) => onChange({ testSchedule })} />
      {(spec.snapshots || !usesDrbdOperator(state)) && (
        <SnapshotFields value={spec.snapshots} onChange={(snapshots) => onChange({ snapshots })} />
      )}
    </Form>
  );
}
