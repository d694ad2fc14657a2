import { Content } from '@patternfly/react-core';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import type { Action } from '../../components/Actions';
import { useDialog } from '../../components/dialogs';
import { useDenial, useDeployment } from '../../feed/context';
import { command } from '../../lib/shell';
import type { Plan } from '../../model/plan';
import { isDown } from '../../model/site';
import { RunDialog, TestPlanDialog } from './RunDialog';

export function usePlanActions() {
  const { name, state, paths } = useDeployment();
  const denial = useDenial();
  const { open, close } = useDialog();
  const navigate = useNavigate();
  return (plan: Plan): Record<'run' | 'test' | 'edit' | 'delete', Action> => ({
    run: { label: 'Run', unavailable: denial('runPlans'), run: () => open(<RunDialog plan={plan} />) },
    test: {
      label: 'Test',
      unavailable: denial('runPlans') ?? (state.sites.some(isDown) ? 'A test requires both sites.' : undefined),
      run: () => open(<TestPlanDialog plan={plan} />),
    },
    edit: {
      label: 'Edit',
      unavailable: denial('editPlans'),
      run: () => void navigate(`${paths.plan(plan.name)}/edit`),
    },
    delete: {
      label: 'Delete',
      isDanger: true,
      unavailable: denial('editPlans'),
      run: () =>
        open(
          <ActionDialog
            title={`Delete ${plan.name}?`}
            submitLabel="Delete"
            isDanger
            confirmWith={plan.name}
            command={command('kubectl delete recoveryplan', [plan.name], { namespace: `dr-${name}` })}
            submit={() => objects.delete(name, 'RecoveryPlan', plan.name, plan.uid)}
            onSuccess={() => {
              close();
              void navigate(paths.plans);
            }}
          >
            <Content component="p">
              Its groups stay protected, and its runs are kept. The measurements behind its forecast are lost.
            </Content>
          </ActionDialog>,
        ),
    },
  });
}
