import { ExpandableSection } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { Link, useParams } from 'react-router';
import { ActionButton, ActionsMenu } from '../../components/Actions';
import { Conditions } from '../../components/Conditions';
import { RiskPanel } from '../../components/RiskPanel';
import { SimpleTable } from '../../components/SimpleTable';
import { Loaded, Loading } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Facts, Message, NONE, Secondary, Subtle, Time } from '../../components/Text';
import { NotFound, Panel, RouteTabs, View } from '../../components/View';
import { Yaml } from '../../components/Yaml';
import { useDeployment } from '../../feed/context';
import { duration, parseTime } from '../../lib/format';
import { availabilityOf, type Group, replicationVerdict } from '../../model/group';
import { otherSite } from '../../model/site';
import { AVAILABILITY } from '../../model/vm';
import { FindingList } from '../findings/FindingList';
import { HistoryTable } from '../operations/HistoryTable';
import { TestsTable } from '../operations/TestsTable';
import { remedies, useGroupActions } from './actions';
import { BootOrder } from './BootOrder';
import { LastTest, RunningVms } from './cells';
import { type GroupDetails, manifestOf, placeOf, useGroupDetails } from './details';
import { Disks } from './Disks';
import { SyncedResources } from './SyncedResources';

interface TabProps {
  group: Group;
  details: GroupDetails;
}

function Summary({ group, details: { current, original } }: TabProps) {
  const { state, history } = useDeployment();
  const { spec, status } = current.object;
  return (
    <>
      <div className="sr-columns">
        <Panel title="Details">
          <Facts
            isHorizontal
            items={{
              'Active site': (
                <>
                  {group.activeSite ?? 'None'}
                  <Subtle>
                    {' '}
                    · <RunningVms group={group} />
                  </Subtle>
                </>
              ),
              'Standby site': otherSite(state.sites, group.activeSite)?.name,
              Status: <Status {...group.readiness} />,
              'Site loss': <Status {...group.siteLoss} />,
              Replication: (
                <>
                  <Status {...replicationVerdict(group)} />
                  {group.replication && <Subtle> · {group.replication}</Subtle>}
                </>
              ),
              'Last test': <LastTest group={group} />,
              'Test schedule':
                spec.testSchedule &&
                `${spec.testSchedule.cron} (${spec.testSchedule.timeZone ?? 'UTC'})${spec.testSchedule.keepNetworks ? ', keeps networks' : ''}`,
              'Snapshot schedule':
                spec.snapshots &&
                `${spec.snapshots.cron} (${spec.snapshots.timeZone ?? 'UTC'}), keeps ${spec.snapshots.keep ?? 7}`,
              'Last snapshot': status?.lastSnapshot && <Time at={parseTime(status.lastSnapshot)} />,
              'Recovery point objective': spec.rpoSeconds && duration(spec.rpoSeconds),
              Priority: `${group.priority} (1 is the highest)`,
              'Stored in': original && placeOf(original),
            }}
          />
        </Panel>
        <RiskPanel
          current={group.dataAtRisk}
          stored={group.pastRisk.map(([at, bytes]) => [Date.parse(at), bytes])}
          history={{ ...history, groups: history.groups[group.id] ? { [group.id]: history.groups[group.id] } : {} }}
        />
      </div>
      {status?.warnings?.map((warning) => (
        <Notice key={warning} tone="warning" title={<Message text={warning} />} />
      ))}
      <Panel title="Conditions">
        <ExpandableSection toggleText="Show technical details">
          <Conditions conditions={status?.conditions} />
        </ExpandableSection>
      </Panel>
    </>
  );
}

function Members({ group, details: { current } }: TabProps) {
  const { spec, status } = current.object;
  const { paths } = useDeployment();
  const members = group.vms.map((name) => spec.virtualMachines?.find((one) => one.name === name) ?? { name });
  const observed = new Map(status?.virtualMachines?.map((vm) => [vm.name, vm]));
  const verdict = (name: string) => AVAILABILITY[availabilityOf(group, name)];
  return (
    <>
      <Panel title="Boot order">
        <Subtle>Each stage starts when the previous one is ready. VMs stop in reverse order.</Subtle>
        <BootOrder members={members} render={({ name }) => <Status tone={verdict(name).tone} label={name} />} />
      </Panel>
      <Panel title="Members">
        <SimpleTable
          label="Members"
          rows={members}
          columns={[
            { title: 'Name', cell: ({ name }) => <Link to={paths.vm(`${group.namespace}/${name}`)}>{name}</Link> },
            {
              title: 'Status',
              cell: ({ name }) => (
                <>
                  <Status {...verdict(name)} />
                  {observed.get(name)?.reason && (
                    <Secondary>
                      <Message text={observed.get(name)!.reason!} />
                    </Secondary>
                  )}
                </>
              ),
            },
            {
              title: 'Ready when',
              cell: ({ readiness }) =>
                readiness === 'GuestAgent' ? 'Guest agent connects' : 'Readiness probe succeeds',
            },
            {
              title: 'Disks',
              cell: ({ name }) =>
                observed
                  .get(name)
                  ?.volumes?.map((volume) => volume.pvc)
                  .join(', ') || NONE,
            },
          ]}
        />
      </Panel>
    </>
  );
}

function GroupView({ group }: { group: Group }) {
  const { state, paths } = useDeployment();
  const actions = useGroupActions();
  const { query, details } = useGroupDetails(group);
  const tab = (render: (props: TabProps) => ReactNode) => (
    <Loaded query={query} what="the group">
      {() => (details ? render({ group, details }) : <Loading />)}
    </Loaded>
  );
  const { tone, label } = group.readiness;
  const fixes = remedies(actions, group);
  return (
    <View
      title={group.name}
      parents={[['Protection groups', paths.groups]]}
      status={<Status tone={tone} label={label} />}
      description={`Protection group in namespace ${group.namespace}`}
      actions={
        <>
          <ActionButton variant="primary" action={actions.failOver(group)} />
          <ActionButton action={actions.test(group)} />
          <ActionsMenu actions={[...fixes, actions.edit(group), actions.delete(group)]} />
        </>
      }
    >
      {group.findings.length > 0 && !state.isStale && (
        <Panel title="Needs attention">
          <FindingList findings={group.findings} />
        </Panel>
      )}
      <RouteTabs
        base={paths.group(group.id)}
        tabs={[
          { path: 'overview', title: 'Overview', content: tab((props) => <Summary {...props} />) },
          { path: 'vms', title: 'Virtual machines', content: tab((props) => <Members {...props} />) },
          {
            path: 'disks',
            title: 'Disks',
            content: tab(({ details }) => (
              <Disks group={group} members={details.current.object.status?.virtualMachines ?? []} />
            )),
          },
          { path: 'resources', title: 'Resources', content: tab((props) => <SyncedResources {...props} />) },
          {
            path: 'history',
            title: 'History',
            content: (
              <>
                <Panel title="Failovers">
                  <HistoryTable failovers={state.failovers.filter((one) => one.group === group.id)} />
                </Panel>
                <Panel title="Tests">
                  <TestsTable tests={state.tests.filter((one) => one.group === group.id)} />
                </Panel>
              </>
            ),
          },
          {
            path: 'yaml',
            title: 'YAML',
            content: tab(({ details: { editable } }) => (
              <>
                <Subtle>As stored in {placeOf(editable)}, without its status.</Subtle>
                <Yaml value={manifestOf(editable)} />
              </>
            )),
          },
        ]}
      />
    </View>
  );
}

export function GroupPage() {
  const { state, paths } = useDeployment();
  const { namespace, group: name = '' } = useParams();
  const group = state.groups.find((one) => one.id === `${namespace}/${name}`);
  return group ? (
    <GroupView key={group.id} group={group} />
  ) : (
    <NotFound title={name} parent={['Protection groups', paths.groups]} />
  );
}
