import { Progress } from '@patternfly/react-core';
import { useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { type Action, ActionButton } from '../../components/Actions';
import { DataTable, filterBy } from '../../components/DataTable';
import { useDialog } from '../../components/dialogs';
import { PlusCircleIcon } from '../../components/icons';
import type { Column } from '../../components/SimpleTable';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { NONE, Subtle } from '../../components/Text';
import { View } from '../../components/View';
import { useDenial, useDeployment } from '../../feed/context';
import { count, words } from '../../lib/format';
import { usesDrbdOperator } from '../../model/state';
import { SEVERITY } from '../../model/status';
import { PROTECTIONS, type Vm } from '../../model/vm';
import type { Preselection } from '../groups/GroupWizard';
import { ReplicateDialog, StopReplicatingDialog } from './ReplicationDialogs';

/** They keep their identity, so that 10,000 rows are not sorted again on every keystroke. */
const SORT = {
  name: (vm: Vm) => vm.name,
  namespace: (vm: Vm) => vm.namespace,
  site: (vm: Vm) => vm.site ?? '',
  power: (vm: Vm) => vm.power ?? '',
  group: (vm: Vm) => vm.group?.name ?? '',
  siteLoss: (vm: Vm) => SEVERITY[vm.siteLoss.tone],
};

function useProtect() {
  const { state, paths } = useDeployment();
  const denial = useDenial();
  const { open } = useDialog();
  const navigate = useNavigate();
  return (vms: Vm[], label = 'Protect'): Action => {
    const unreplicated = usesDrbdOperator(state) ? vms.filter((vm) => !vm.request) : [];
    const blocked = vms.find((vm) => vm.unprotectable.length);
    const lost = vms.find((vm) => state.unreachable.has(vm.site ?? ''));
    const unavailable = !vms.length
      ? 'Select unprotected VMs first.'
      : blocked
        ? `${blocked.name} has disks that cannot be replicated: ${blocked.unprotectable.join(', ')}.`
        : lost
          ? `${lost.site} is unreachable.`
          : unreplicated.length
            ? denial('protect')
            : vms.some((vm) => vm.request && !vm.request.done)
              ? 'Wait until the disks are replicated.'
              : vms.some((vm) => vm.namespace !== vms[0].namespace)
                ? 'The VMs of a group must be in one namespace.'
                : undefined;
    const run = () =>
      unreplicated.length
        ? open(<ReplicateDialog vms={unreplicated} />)
        : void navigate(paths.newGroup, {
            state: { namespace: vms[0].namespace, vms: vms.map((vm) => vm.name) } satisfies Preselection,
          });
    return { label: vms.length === 1 && vms[0].request?.done ? 'Create group' : label, unavailable, run };
  };
}

function Replication({ vm }: { vm: Vm }) {
  if (!vm.request) return <Subtle>Not replicated</Subtle>;
  return (
    <>
      <Status {...vm.request.verdict} />
      {vm.request.percent !== undefined && (
        <Progress size="sm" aria-label={`Initial sync of ${vm.name}`} value={vm.request.percent} />
      )}
    </>
  );
}

export function VmsPage() {
  const { name, state, paths } = useDeployment();
  const { vms } = state;
  const protect = useProtect();
  const denial = useDenial();
  const { open } = useDialog();
  const [keys, setKeys] = useState(new Set<string>());
  const selected = keys.size ? vms.filter((vm) => keys.has(vm.id) && !vm.group) : [];
  const columns: Column<Vm>[] = [
    { title: 'Name', sort: SORT.name, cell: (vm) => vm.name },
    { title: 'Namespace', sort: SORT.namespace, cell: (vm) => vm.namespace },
    { title: 'Site', sort: SORT.site, cell: (vm) => vm.site ?? NONE },
    { title: 'Status', sort: SORT.power, cell: (vm) => (vm.power ? words(vm.power) : <Subtle>Unknown</Subtle>) },
    ...(usesDrbdOperator(state) ? [{ title: 'Replication', cell: (vm: Vm) => <Replication vm={vm} /> }] : []),
    { title: 'Site loss', sort: SORT.siteLoss, cell: (vm) => <Status {...vm.siteLoss} /> },
    {
      title: 'Protection group',
      sort: SORT.group,
      cell: (vm) =>
        vm.group ? (
          <Link to={paths.group(vm.group.id)}>{vm.group.name}</Link>
        ) : (
          <ActionButton variant="link" icon={<PlusCircleIcon />} action={protect([vm])} />
        ),
    },
  ];
  const stopReplicating = (vm: Vm): Action[] => [
    {
      label: 'Stop replicating',
      isDanger: true,
      run: () => open(<StopReplicatingDialog vm={vm} />),
      unavailable: !vm.request
        ? 'Its disks are not replicated.'
        : vm.group
          ? 'Remove the VM from its group first.'
          : denial('protect'),
    },
  ];
  return (
    <View
      title="Virtual machines"
      description={`All VMs in the namespaces of ${name}, and whether each would survive the loss of its site.`}
    >
      <DataTable
        label="virtual machines"
        rows={vms}
        columns={columns}
        rowKey={(vm) => vm.id}
        filters={[
          { name: 'Protection', options: PROTECTIONS, matches: (vm, option) => vm.protection === option },
          filterBy('Namespace', vms, SORT.namespace),
          filterBy('Site', vms, (vm) => vm.site),
        ]}
        selection={{ keys, onChange: setKeys, canSelect: (vm) => !vm.group }}
        rowActions={usesDrbdOperator(state) ? stopReplicating : undefined}
        toolbar={() => (
          <ActionButton
            variant="primary"
            action={protect(selected, selected.length ? `Protect ${count(selected.length, 'VM')}` : 'Protect VMs')}
          />
        )}
        empty={
          <Empty title="No virtual machines">
            VMs appear here when they are created in the namespaces of this deployment.
          </Empty>
        }
      />
    </View>
  );
}
