import { Link, useNavigate } from 'react-router';
import { serverNow, useDeployments, useSession } from '../../api/queries';
import type { Deployment } from '../../api/types';
import { ActionButton } from '../../components/Actions';
import { DataTable, filterBy } from '../../components/DataTable';
import { useDialog } from '../../components/dialogs';
import type { Column } from '../../components/SimpleTable';
import { Empty, Loaded, NoAccess } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Secondary, Subtle } from '../../components/Text';
import { View } from '../../components/View';
import { useNow } from '../../feed/context';
import { count, number, someOf } from '../../lib/format';
import { pathsOf } from '../../lib/paths';
import { outageOf, vmsDown } from '../../model/finding';
import { SITE_STATUS } from '../../model/site';
import { SEVERITY } from '../../model/status';
import { LimitsDialog, RemoveDialog, SettingsDialog } from './dialogs';
import { Outages } from './Outages';
import { deploymentVerdict } from './phase';

function SiteCell({ deployment, role }: { deployment: Deployment; role: 'primary' | 'dr' }) {
  const name = deployment.clusters?.[role].name;
  const sites = outageOf(deployment, useNow(5_000)) ? [] : deployment.sites;
  const { tone, label } =
    SITE_STATUS[sites?.find((site) => site.name === name)?.verdict ?? 'Unknown'] ?? SITE_STATUS.Unknown;
  return (
    <>
      {name}
      <Secondary>
        <Status
          tone={tone === 'danger' && deployment.worstFinding?.severity === 'Warning' ? 'warning' : tone}
          label={label}
        />
      </Secondary>
    </>
  );
}

const StatusCell = ({ deployment }: { deployment: Deployment }) => (
  <Status {...deploymentVerdict(deployment, useNow(5_000))} />
);

const usage = (title: string, key: 'groups' | 'virtualMachines'): Column<Deployment> => ({
  title,
  width: 15,
  sort: ({ use }) => use?.[key] ?? -1,
  cell: ({ use, limits }) => {
    const [used, limit] = [use?.[key], limits?.[key]];
    if (used === undefined) return <Subtle>Unknown</Subtle>;
    if (!limit) return number(used);
    return (
      <>
        {' '}
        {used >= limit ? <Status tone="warning" label={number(used)} /> : number(used)}
        <Secondary>Limit: {number(limit)}</Secondary>
      </>
    );
  },
});

const COLUMNS: Column<Deployment>[] = [
  {
    title: 'Name',
    sort: (one) => one.name,
    cell: (one) => (
      <>
        <Link to={pathsOf(one.name).overview}>{one.name}</Link>
        <Secondary>{one.namespaces ? someOf(one.namespaces, 3) : 'All namespaces'}</Secondary>
      </>
    ),
  },
  {
    title: 'Status',
    sort: (one) => SEVERITY[deploymentVerdict(one, serverNow()).tone],
    cell: (one) => <StatusCell deployment={one} />,
  },
  { title: 'Primary site', cell: (one) => <SiteCell deployment={one} role="primary" /> },
  { title: 'DR site', cell: (one) => <SiteCell deployment={one} role="dr" /> },
  usage('Groups', 'groups'),
  usage('Protected VMs', 'virtualMachines'),
];

function OutageNotice({ deployments }: { deployments: Deployment[] }) {
  const down = deployments
    .filter((one) => vmsDown(one.worstFinding))
    .sort((a, b) => vmsDown(b.worstFinding) - vmsDown(a.worstFinding));
  return (
    down.length > 0 && (
      <Notice tone="danger" title={`VMs are down in ${count(down.length, 'deployment')}`} role="alert">
        <Outages deployments={down} />
      </Notice>
    )
  );
}

export function DeploymentsPage() {
  const query = useDeployments();
  const { mayOnboard } = useSession();
  const { open } = useDialog();
  const navigate = useNavigate();
  const unavailable = mayOnboard ? undefined : 'This requires the platform administrator role.';
  const onboard = (
    <ActionButton
      variant="primary"
      action={{ label: 'Onboard deployment', unavailable, run: () => void navigate('/onboard') }}
    />
  );
  return (
    <View
      title="Deployments"
      description="A deployment is a pair of sites, and the namespaces that it protects."
      actions={!!query.data?.items.length && onboard}
    >
      <Loaded query={query} what="the deployments">
        {({ items, continue: more }) => (
          <>
            <OutageNotice deployments={items} />
            {more && (
              <Notice tone="info" title={`Only the first ${number(items.length)} deployments are listed`}>
                To list all, run <code>pgctl deployment list</code>.
              </Notice>
            )}
            <DataTable
              label="deployments"
              rows={items}
              columns={COLUMNS}
              rowKey={(one) => one.name}
              filters={[filterBy('Status', items, (one) => deploymentVerdict(one, serverNow()).label)]}
              rowActions={(one) => [
                { label: 'Edit settings', run: () => open(<SettingsDialog deployment={one} />) },
                { label: 'Edit limits', unavailable, run: () => open(<LimitsDialog deployment={one} />) },
                { label: 'Remove', unavailable, isDanger: true, run: () => open(<RemoveDialog deployment={one} />) },
              ]}
              empty={
                mayOnboard ? (
                  <Empty title="No deployments" action={onboard}>
                    Onboard a pair of sites to start protecting VMs.
                  </Empty>
                ) : (
                  <NoAccess>
                    You do not have access to any deployment. Ask a platform administrator for the viewer role.
                  </NoAccess>
                )
              }
            />
          </>
        )}
      </Loaded>
    </View>
  );
}
