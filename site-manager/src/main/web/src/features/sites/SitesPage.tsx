import { Button, Content, ExpandableSection, Label, LabelGroup } from '@patternfly/react-core';
import { useNavigate } from 'react-router';
import { useDetails } from '../../api/queries';
import { ActionButton, ActionsMenu } from '../../components/Actions';
import { Conditions } from '../../components/Conditions';
import { useDialog } from '../../components/dialogs';
import { SimpleTable } from '../../components/SimpleTable';
import { Empty } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Facts, Message, Secondary, Subtle, Time } from '../../components/Text';
import { Panel, View } from '../../components/View';
import { useDenial, useDeployment, useNow } from '../../feed/context';
import { byName, count, sum } from '../../lib/format';
import { isDown, otherSite, ROLES, type Site, siteVerdict } from '../../model/site';
import { usesDrbdOperator } from '../../model/state';
import type { Verdict } from '../../model/status';
import { findingTone, PreflightPanel, usePreflight } from '../deployments/Preflight';
import { useSiteActions } from './actions';
import { type Agents, heartbeatOf, isReporting } from './agents';
import { MaintenanceDialog, RotateDialog } from './dialogs';
import { NetworkMappingsDialog } from './NetworkMappingsDialog';

function Nodes({ site }: { site: Site }) {
  const { name, state } = useDeployment();
  const now = useNow(false);
  const { data, error } = useDetails<Agents>(name, ['agents']);
  const isCurrent = !state.isStale && !state.unreachable.has(site.name);
  const agent = (node: string): Verdict => {
    if (!data || error) return { tone: 'unknown', label: 'Unknown', detail: error?.message };
    if (isReporting(data, site, node, now)) return { tone: 'success', label: 'Reporting' };
    return heartbeatOf(data, site.name, node)
      ? { tone: 'warning', label: 'Not reporting' }
      : { tone: 'neutral', label: 'No agent' };
  };
  const nodes = state.nodes
    .filter((node) => node.cluster === site.name)
    .sort((a, b) => Number(a.object.ready) - Number(b.object.ready) || byName(a.name, b.name));
  if (!nodes.length) return <Subtle>No nodes are reported.</Subtle>;
  return (
    <SimpleTable
      label={`Nodes of ${site.name}`}
      rows={nodes}
      rowKey={(node) => node.name}
      columns={[
        {
          title: 'Node',
          cell: ({ name: node, object: { taints = [] } }) => (
            <>
              {node}
              {isCurrent && taints.length > 0 && (
                <div>
                  <LabelGroup aria-label="Taints">
                    {taints.map((taint) => (
                      <Label key={taint} isCompact>
                        {taint}
                      </Label>
                    ))}
                  </LabelGroup>
                </div>
              )}
            </>
          ),
        },
        {
          title: 'Status',
          cell: ({ object: { ready, unschedulable } }) =>
            !isCurrent ? (
              <Status tone="unknown" label="Unknown" />
            ) : !ready ? (
              <Status tone="danger" label="Not ready" />
            ) : unschedulable ? (
              <Status tone="warning" label="Cordoned" />
            ) : (
              <Status tone="success" label="Ready" />
            ),
        },
        { title: 'Node agent', cell: (node) => <Status {...agent(node.name)} /> },
      ]}
    />
  );
}

function SitePanel({ site }: { site: Site }) {
  const { name, state, paths } = useDeployment();
  const actions = useSiteActions();
  const denial = useDenial();
  const { open } = useDialog();
  const navigate = useNavigate();
  const preflight = usePreflight(name);
  const credential = preflight.data?.clusters
    .find((one) => one.name === site.name)
    ?.findings.find((one) => one.check === 'credential');
  const groups = state.groups.filter((group) => group.activeSite === site.name);
  const { tone, label, detail } = siteVerdict(site);
  const evacuate = actions.failOverTo(otherSite(state.sites, site.name)!);
  const menu = [
    { ...evacuate, label: evacuate.label.replace(' to ', ' all groups to ') },
    {
      label: 'Rotate kubeconfig',
      unavailable: denial('rotate'),
      run: () => open(<RotateDialog initial={`${site.role}-kubeconfig`} />),
    },
    actions.replace(site),
  ];
  return (
    <Panel
      title={
        <>
          {site.name} <Subtle>· {ROLES[site.role]}</Subtle>
        </>
      }
      actions={<ActionsMenu actions={menu} />}
    >
      <Facts
        isHorizontal
        items={{
          Status: (
            <>
              <Status tone={tone} label={label} />
              {site.since && (
                <Secondary>
                  since <Time at={site.since} />
                </Secondary>
              )}
              {detail && !isDown(site) && <div>{detail}</div>}
            </>
          ),
          'Health checks': site.healthChecks.length ? (
            <ExpandableSection toggleText={`Technical details of ${site.name}`}>
              <ul className="sr-bullets">
                {site.healthChecks.map((check) => (
                  <li key={check}>
                    <Message text={check} />
                  </li>
                ))}
              </ul>
            </ExpandableSection>
          ) : (
            <Subtle>No results yet</Subtle>
          ),
          Workload: (
            <>
              {count(groups.length, 'active group')} with{' '}
              {count(
                sum(groups, (group) => group.vms.length),
                'VM',
              )}
              {isDown(site) && groups.length > 0 && (
                <>
                  {' '}
                  <Button variant="link" isInline onClick={() => void navigate(paths.recover(site.name))}>
                    Recover
                  </Button>
                </>
              )}
            </>
          ),
          Credential:
            credential && !isDown(site) ? (
              <Status
                tone={findingTone(credential)}
                label={credential.outcome === 'ok' ? 'Valid' : credential.message}
                detail={credential.message}
              />
            ) : (
              <Status tone="unknown" label={preflight.isFetching && !isDown(site) ? 'Checking' : 'Unknown'} />
            ),
        }}
      />
      <Nodes site={site} />
    </Panel>
  );
}

export function SitesPage() {
  const { name, state } = useDeployment();
  const denial = useDenial();
  const { open } = useDialog();
  const { zone } = state;
  if (!zone)
    return (
      <View title="Sites">
        <Empty title={`${name} is being set up`}>Its sites appear here once a control plane runs it.</Empty>
      </View>
    );
  const cordoned = zone.meta?.cordoned;
  const isCordoned = cordoned !== undefined;
  return (
    <View
      title="Sites"
      actions={
        <>
          <ActionButton
            action={{
              label: isCordoned ? 'End maintenance' : 'Start maintenance',
              unavailable: denial('cordon'),
              run: () => open(<MaintenanceDialog start={!isCordoned} />),
            }}
          />
          <ActionButton
            action={{
              label: 'Rotate a credential',
              unavailable: denial('rotate'),
              run: () => open(<RotateDialog initial="kafka-reader" />),
            }}
          />
        </>
      }
    >
      {isCordoned && (
        <Notice tone="warning" title="Maintenance mode is on">
          <Content component="p">
            New groups and planned failovers are refused. Reason: <bdi>{cordoned}</bdi>
          </Content>
        </Notice>
      )}
      <div className="sr-columns sr-sites">
        {state.sites.map((site) => (
          <SitePanel key={site.name} site={site} />
        ))}
      </div>
      <Panel
        title={`Deployment ${name}`}
        actions={
          <ActionButton
            variant="link"
            action={{
              label: 'Edit network mappings',
              unavailable: denial('change'),
              run: () => open(<NetworkMappingsDialog />),
            }}
          />
        }
      >
        <Facts
          columns
          items={{
            Storage: usesDrbdOperator(state) ? 'DRBD Operator' : 'LINSTOR',
            Namespaces: zone.spec.namespaces?.join(', ') ?? 'All',
            'Network mappings':
              zone.spec.networkMappings?.map(({ primary, dr }) => `${primary.network} → ${dr.network}`).join(', ') ??
              'None',
            'When a site goes down':
              zone.spec.failureResponse === 'Automatic'
                ? `Fail over automatically after ${zone.spec.automaticDelaySeconds ?? 60} s`
                : 'Wait for a user',
            'Storage commands': zone.spec.drbdActions === 'Agent' ? 'Run by node agents' : 'Run by an administrator',
          }}
        />
        <ExpandableSection toggleText="Technical details of the deployment">
          <Conditions conditions={zone.status?.conditions} />
        </ExpandableSection>
      </Panel>
      <PreflightPanel deployment={name} />
    </View>
  );
}
