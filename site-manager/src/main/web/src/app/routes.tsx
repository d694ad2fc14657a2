import { Button, PageSection } from '@patternfly/react-core';
import type { ComponentType } from 'react';
import { type RouteObject, useRouteError } from 'react-router';
import { Empty, Loading } from '../components/States';
import { NotFound } from '../components/View';
import { OverviewPage } from '../features/overview/OverviewPage';
import { App } from './App';
import { DeploymentLayout } from './DeploymentLayout';
import { Home } from './Home';
import { PlatformLayout } from './Shell';

/** A view that is loaded on its first visit. */
const view = <Name extends string>(
  path: string,
  load: () => Promise<Record<Name, ComponentType>>,
  name: Name,
): RouteObject => ({
  path,
  lazy: async () => ({ Component: (await load())[name] }),
});

/** The usual cause is an upgrade of the server, which removes the files of views that were not loaded yet. */
function ViewError() {
  const error = useRouteError();
  return (
    <PageSection>
      <Empty
        isError
        level="h1"
        title="This page cannot be displayed"
        action={<Button onClick={() => location.reload()}>Reload</Button>}
      >
        {error instanceof Error ? error.message : 'An unexpected error occurred.'}
      </Empty>
    </PageSection>
  );
}

const deploymentViews: RouteObject[] = [
  { index: true, Component: OverviewPage },
  view('groups', () => import('../features/groups/GroupsPage'), 'GroupsPage'),
  view('groups/~new', () => import('../features/groups/GroupWizard'), 'CreateGroupPage'),
  view('groups/:namespace/:group/edit', () => import('../features/groups/GroupWizard'), 'EditGroupPage'),
  view('groups/:namespace/:group/:tab?', () => import('../features/groups/GroupPage'), 'GroupPage'),
  view('vms', () => import('../features/vms/VmsPage'), 'VmsPage'),
  view('vms/:namespace/:vm', () => import('../features/vms/VmPage'), 'VmPage'),
  view('plans', () => import('../features/plans/PlansPage'), 'PlansPage'),
  view('plans/~new', () => import('../features/plans/PlanEditor'), 'CreatePlanPage'),
  view('plans/:plan/edit', () => import('../features/plans/PlanEditor'), 'EditPlanPage'),
  view('plans/:plan/:tab?', () => import('../features/plans/PlanPage'), 'PlanPage'),
  view('runs/:run', () => import('../features/plans/RunPage'), 'RunPage'),
  view('runs/:run/report', () => import('../features/reports/RunReportPage'), 'RunReportPage'),
  view('tests/:cluster/:namespace/:test', () => import('../features/reports/TestPage'), 'TestPage'),
  view('operations/:tab?', () => import('../features/operations/OperationsPage'), 'OperationsPage'),
  view('failovers/:failover', () => import('../features/operations/FailoverPage'), 'FailoverPage'),
  view('sites', () => import('../features/sites/SitesPage'), 'SitesPage'),
  view('recover/:site', () => import('../features/recovery/RecoveryPage'), 'RecoveryPage'),
  view('evacuate/:site', () => import('../features/recovery/RecoveryPage'), 'EvacuationPage'),
  { path: '*', element: <NotFound title="Unknown page" parent={['Overview', '/']} /> },
];

const platformViews: RouteObject[] = [
  view('deployments', () => import('../features/deployments/DeploymentsPage'), 'DeploymentsPage'),
  view('onboard', () => import('../features/deployments/OnboardingWizard'), 'OnboardingWizard'),
];

export const routes: RouteObject[] = [
  {
    Component: App,
    ErrorBoundary: ViewError,
    HydrateFallback: Loading,
    children: [
      { index: true, Component: Home },
      { Component: PlatformLayout, children: [{ ErrorBoundary: ViewError, children: platformViews }] },
      {
        path: 'deployments/:deployment',
        Component: DeploymentLayout,
        children: [{ ErrorBoundary: ViewError, children: deploymentViews }],
      },
    ],
  },
];
