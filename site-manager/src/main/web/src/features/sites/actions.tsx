import { lazy } from 'react';
import { useNavigate } from 'react-router';
import type { Action } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { useDenial, useDeployment } from '../../feed/context';
import { isDown, otherSite, type Site } from '../../model/site';
import { useGroupActions } from '../groups/actions';

const NodeDialog = lazy(() => import('./NodeDialog'));
const ReplaceSiteDialog = lazy(() => import('./ReplaceSiteDialog'));

export function useSiteActions() {
  const { state, paths } = useDeployment();
  const navigate = useNavigate();
  const denial = useDenial();
  const { open } = useDialog();
  const { moveTo } = useGroupActions();
  return {
    /** Moves all groups of the other site to this one. */
    failOverTo: (target: Site): Action => {
      const source = otherSite(state.sites, target.name);
      return {
        ...moveTo(
          target,
          state.groups.filter((group) => group.activeSite && group.activeSite !== target.name),
        ),
        run: () => source && void navigate(isDown(source) ? paths.recover(source.name) : paths.evacuate(source.name)),
      };
    },
    recoverNode: (node: string, site: Site): Action => ({
      label: 'Recover VMs',
      unavailable: denial('order'),
      run: () => open(<NodeDialog node={node} site={site} />),
    }),
    replace: (site: Site): Action => ({
      label: 'Replace site',
      isDanger: true,
      run: () => open(<ReplaceSiteDialog site={site} />),
      unavailable:
        denial('replaceSite') ??
        (isDown(site) || state.unreachable.has(site.name) ? undefined : 'Only a site that is lost can be replaced.'),
    }),
  };
}
