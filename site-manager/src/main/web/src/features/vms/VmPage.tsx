import { useParams } from 'react-router';
import { ActionButton } from '../../components/Actions';
import { Loaded } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Facts, GroupLink, NONE, Time } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { parseTime } from '../../lib/format';
import type { Group } from '../../model/group';
import { usesDrbdOperator } from '../../model/state';
import type { Vm } from '../../model/vm';
import { FindingList } from '../findings/FindingList';
import { LastTest } from '../groups/cells';
import { useGroupDetails } from '../groups/details';
import { Disks } from '../groups/Disks';
import { HistoryTable } from '../operations/HistoryTable';
import { Snapshots } from './Snapshots';
import { useProtect } from './useProtect';

function Protection({ vm, group }: { vm: Vm; group: Group }) {
  const { state } = useDeployment();
  const { query, details } = useGroupDetails(group);
  const member = details?.current.object.status?.virtualMachines?.find((one) => one.name === vm.name);
  return (
    <>
      {member?.ranAtBothSites && (
        <Notice tone="warning" title="This VM has run at both sites at the same time">
          This was observed at <Time at={parseTime(member.ranAtBothSites.at)} />. Its file systems may have been
          damaged.
        </Notice>
      )}
      <Loaded query={query} what="the disks">
        {() => <Disks group={group} members={member ? [member] : []} />}
      </Loaded>
      {details && !usesDrbdOperator(state) && (
        <Snapshots vm={vm} times={member?.snapshots ?? []} isScheduled={!!details.current.object.spec.snapshots} />
      )}
      <Panel title="Failovers">
        <HistoryTable
          failovers={state.failovers.filter(
            (one) => one.group === group.id && one.vms.some(({ name }) => name === vm.name),
          )}
        />
      </Panel>
    </>
  );
}

export function VmPage() {
  const { state, paths } = useDeployment();
  const { namespace, vm: name = '' } = useParams();
  const protect = useProtect();
  const vm = state.vms.find((one) => one.id === `${namespace}/${name}`);
  if (!vm) return <NotFound title={name} parent={['Virtual machines', paths.vms]} />;
  const { group } = vm;
  return (
    <View
      title={name}
      parents={[['Virtual machines', paths.vms]]}
      status={<Status {...vm.status} />}
      description={`Virtual machine in namespace ${vm.namespace}`}
      actions={!group && <ActionButton variant="primary" action={protect([vm])} />}
    >
      {group && group.findings.length > 0 && !state.isStale && (
        <Panel title="Its group needs attention">
          <FindingList findings={group.findings} />
        </Panel>
      )}
      <Panel title="Details">
        <Facts
          columns
          items={{
            Site: vm.site ?? NONE,
            'Protection group': group ? <GroupLink id={group.id} /> : 'None',
            'Site loss': <Status {...vm.siteLoss} />,
            Replication: vm.request && <Status {...vm.request.verdict} />,
            'Last test': group && <LastTest group={group} />,
            'Disks that cannot be replicated': vm.unprotectable.join(', ') || undefined,
          }}
        />
      </Panel>
      {group && <Protection vm={vm} group={group} />}
    </View>
  );
}
