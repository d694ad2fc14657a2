import { useNavigate } from 'react-router';
import type { Action } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { useDenial, useDeployment } from '../../feed/context';
import { usesDrbdOperator } from '../../model/state';
import type { Vm } from '../../model/vm';
import { useGroupActions } from '../groups/actions';
import type { Preselection } from '../groups/GroupWizard';
import { ChooseGroupDialog } from './ChooseGroupDialog';
import { ReplicateDialog } from './ReplicationDialogs';

export function useProtect() {
  const { state, paths } = useDeployment();
  const denial = useDenial();
  const { create } = useGroupActions();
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
                : create.unavailable;
    const edit = (group?: string) =>
      void navigate(group ? `${paths.group(group)}/edit` : paths.newGroup, {
        state: { namespace: vms[0].namespace, vms: vms.map((vm) => vm.name) } satisfies Preselection,
      });
    const run = () => {
      const groups = state.groups.filter((group) => group.namespace === vms[0].namespace);
      if (unreplicated.length) open(<ReplicateDialog vms={unreplicated} />);
      else if (groups.length) open(<ChooseGroupDialog vms={vms.length} groups={groups} onChoose={edit} />);
      else edit();
    };
    return { label: vms.length === 1 && vms[0].request?.done ? 'Add to a group' : label, unavailable, run };
  };
}
