import { Progress } from '@patternfly/react-core';
import { useState } from 'react';
import { Link } from 'react-router';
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
import { count } from '../../lib/format';
import { usesDrbdOperator } from '../../model/state';
import { SEVERITY } from '../../model/status';
import { PROTECTIONS, type Vm } from '../../model/vm';
import { StopReplicatingDialog } from './ReplicationDialogs';
import { useProtect } from './useProtect';

/** They keep their identity, so that 10,000 rows are not sorted again on every keystroke. */
const SORT = {
  name: (vm: Vm) => vm.name,
  namespace: (vm: Vm) => vm.namespace,
  site: (vm: Vm) => vm.site ?? '',
  power: (vm: Vm) => SEVERITY[vm.status.tone],
  group: (vm: Vm) => vm.group?.name ?? '',
  siteLoss: (vm: Vm) => SEVERITY[vm.siteLoss.tone],
};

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
    { title: 'Name', sort: SORT.name, cell: (vm) => <Link to={paths.vm(vm.id)}>{vm.name}</Link> },
    { title: 'Namespace', sort: SORT.namespace, cell: (vm) => vm.namespace },
    { title: 'Site', sort: SORT.site, cell: (vm) => vm.site ?? NONE },
    { title: 'Status', sort: SORT.power, cell: (vm) => <Status {...vm.status} /> },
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
