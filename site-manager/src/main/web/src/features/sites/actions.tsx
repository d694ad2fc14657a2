import { lazy } from 'react';
import type { Action } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { useDenial, useDeployment } from '../../feed/context';
import { isDown, type Site } from '../../model/site';
import { useGroupActions } from '../groups/actions';

const ReplaceSiteDialog = lazy(() => import('./ReplaceSiteDialog'));

export function useSiteActions() {
  const { state } = useDeployment();
  const denial = useDenial();
  const { open } = useDialog();
  const { moveTo } = useGroupActions();
  return {
    /** Moves all groups of the other site to this one. */
    failOverTo: (target: Site): Action =>
      moveTo(
        target,
        state.groups.filter((group) => group.activeSite && group.activeSite !== target.name),
        undefined,
        true,
      ),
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
