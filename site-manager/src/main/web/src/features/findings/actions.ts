import { useLocation, useNavigate } from 'react-router';
import type { Action } from '../../components/Actions';
import { useDeployment } from '../../feed/context';
import { type Finding, subjectId } from '../../model/finding';
import { siteNamed } from '../../model/site';
import { useGroupActions } from '../groups/actions';
import { useSiteActions } from '../sites/actions';

/** Renders the action of a finding as a button. A finding without one leads to its subject. */
export function useFindingAction() {
  const { state, paths } = useDeployment();
  const groupActions = useGroupActions();
  const siteActions = useSiteActions();
  const navigate = useNavigate();
  const { pathname } = useLocation();
  const go = (label: string, to: string): Action | undefined =>
    to === pathname ? undefined : { label, run: () => void navigate(to) };

  const review = ({ about, subjects }: Finding) => {
    const one = about ?? (subjects.length === 1 ? subjects[0] : undefined);
    switch ((about ?? subjects[0])?.kind) {
      case 'ProtectionGroup':
        return go('Review', one ? paths.group(subjectId(one)) : paths.groups);
      case 'VirtualMachine':
        return go('Protect', `${paths.vms}?protection=Unprotected`);
      case 'RecoveryPlan':
        return go('Review', one ? paths.plan(one.name) : paths.plans);
      case 'RecoveryRun':
        return go('View', one ? paths.run(one.name) : paths.operations);
      default:
        return go('Review', paths.sites);
    }
  };

  return (finding: Finding): Action | undefined => {
    const { action, about } = finding;
    const group = about && state.groups.find((one) => one.id === subjectId(about));
    const target = siteNamed(state.sites, action?.target);
    switch (action?.type) {
      case 'RecoverSite':
        return about && go('Recover', paths.recover(about.name));
      case 'RecoverNode': {
        const site = siteNamed(state.sites, action.name);
        return about && site && siteActions.recoverNode(about.name, site);
      }
      case 'FailOver':
        return group && (action.emergency ? groupActions.failOver(group) : groupActions.recover(group));
      case 'FailBack':
        return target && { ...siteActions.failOverTo(target), label: 'Fail back' };
      case 'Repair':
        return group && groupActions.repair(group);
      case 'Approve':
      case 'Decide':
        return about && go('Decide', paths.run(about.name));
      case 'WatchFailover':
        return go('View', paths.failover(action.name ?? ''));
      case 'ReplaceCredential':
        return go('Replace', paths.sites);
      default:
        return group && ['StandAlone', 'ReplicasDiffer'].includes(finding.reason)
          ? groupActions.repair(group)
          : review(finding);
    }
  };
}
