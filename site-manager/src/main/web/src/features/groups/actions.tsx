import { lazy } from 'react';
import { useNavigate } from 'react-router';
import type { Action } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { useDenial, useDeployment } from '../../feed/context';
import { type Group, hasSplitBrain, isBusy, needsRepair, replicasDiffer } from '../../model/group';
import { isDown, otherSite, type Site, siteNamed } from '../../model/site';

const FailoverDialog = lazy(() => import('../failover/FailoverDialog'));
const TestDialog = lazy(() => import('../failover/TestDialog'));
const RepairDialog = lazy(() => import('./RepairDialog'));
const DeleteGroupDialog = lazy(() => import('./DeleteGroupDialog'));

const BUSY = 'A failover of this group is in progress.';

export function useGroupActions() {
  const {
    state: { sites },
    paths,
  } = useDeployment();
  const denial = useDenial();
  const { open } = useDialog();
  const navigate = useNavigate();

  const moveTo = (
    target: Site | undefined,
    groups: Group[],
    verb = target?.role === 'primary' ? 'Fail back' : 'Fail over',
  ): Action => ({
    label: target ? `${verb} to ${target.name}` : verb,
    unavailable:
      denial('order') ??
      (!target
        ? 'The group has no active site.'
        : isDown(target)
          ? `${target.name} is down.`
          : !groups.length
            ? `No groups are active on ${otherSite(sites, target.name)?.name}.`
            : undefined),
    run: () => open(<FailoverDialog groups={groups} target={target!.name} verb={verb} />),
  });
  const unlessBusy = (group: Group, action: Action): Action =>
    isBusy(group) ? { ...action, unavailable: BUSY } : action;

  // An operator may hold a token for the site where a group is stored. A viewer changes nothing.
  const readOnly = denial('order') && denial('editGroups');

  return {
    moveTo,
    create: { label: 'Create protection group', unavailable: readOnly, run: () => void navigate(paths.newGroup) },
    repairAll: (groups: Group[]): Action => ({
      label: 'Repair replicas',
      unavailable: denial('order') ?? (groups.some(needsRepair) ? undefined : 'No replica is waiting for a repair.'),
      run: () => open(<RepairDialog groups={groups.filter(needsRepair)} />),
    }),
    failOver: (group: Group): Action => {
      // A group that a failover left between the sites has no active site.
      const target = group.activeSite ? otherSite(sites, group.activeSite) : siteNamed(sites, group.lastFailover?.to);
      if (hasSplitBrain(group) && !sites.some(isDown))
        return { ...moveTo(target, [group]), unavailable: 'Resolve the split brain first.' };
      // An emergency failover takes over from a planned one whose source was lost.
      return isDown(otherSite(sites, target?.name))
        ? moveTo(target, [group])
        : unlessBusy(group, moveTo(target, [group]));
    },
    /** For VMs that the last failover did not recover. */
    recover: (group: Group): Action =>
      unlessBusy(group, {
        ...moveTo(siteNamed(sites, group.activeSite), [group], 'Fail over'),
        label: 'Recover remaining VMs',
      }),
    test: (group: Group): Action =>
      unlessBusy(group, {
        label: 'Test failover',
        unavailable:
          denial('test') ??
          (!group.activeSite
            ? 'The group has no active site.'
            : sites.some(isDown)
              ? 'A test requires both sites.'
              : undefined),
        run: () => open(<TestDialog group={group} />),
      }),
    repair: (group: Group): Action =>
      unlessBusy(group, {
        label: replicasDiffer(group)
          ? 'Resync replicas'
          : group.conditions.SplitBrainSuspected
            ? 'Resolve split brain'
            : 'Reconnect replicas',
        unavailable: denial('order') ?? (needsRepair(group) ? undefined : 'No replica is waiting for a repair.'),
        run: () => open(<RepairDialog groups={[group]} />),
      }),
    edit: (group: Group): Action => ({
      label: 'Edit',
      unavailable: readOnly,
      run: () => void navigate(`${paths.group(group.id)}/edit`),
    }),
    delete: (group: Group): Action =>
      unlessBusy(group, {
        label: 'Delete',
        unavailable: readOnly,
        isDanger: true,
        run: () => open(<DeleteGroupDialog group={group} />),
      }),
  };
}

/** The actions that only some groups need. */
export const remedies = (actions: ReturnType<typeof useGroupActions>, group: Group) => [
  ...(group.notRecovered.length ? [actions.recover(group)] : []),
  ...(needsRepair(group) ? [actions.repair(group)] : []),
];
