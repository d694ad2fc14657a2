import { useState } from 'react';
import { Link } from 'react-router';
import { ActionButton, ActionsMenu } from '../../components/Actions';
import { DataTable, filterBy } from '../../components/DataTable';
import type { Column } from '../../components/SimpleTable';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { Secondary, Subtle } from '../../components/Text';
import { View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import type { Group } from '../../model/group';
import { briefRiskText } from '../../model/loss';
import { SEVERITY } from '../../model/status';
import { remedies, useGroupActions } from './actions';
import { LastTest, RunningVms } from './cells';

export function GroupsPage() {
  const {
    state: { groups, sites },
    paths,
    connection,
  } = useDeployment();
  const actions = useGroupActions();

  const [keys, setKeys] = useState(new Set<string>());
  const selected = groups.filter((group) => keys.has(group.id));
  const bulk = [...sites].reverse().map((target) =>
    actions.moveTo(
      target,
      selected.filter((group) => group.activeSite && group.activeSite !== target.name),
    ),
  );
  const create = <ActionButton variant="primary" action={actions.create} />;
  const columns: Column<Group>[] = [
    {
      title: 'Name',
      width: 15,
      sort: (group) => group.name,
      cell: (group) => (
        <>
          <Link to={paths.group(group.id)}>{group.name}</Link>
          <Secondary>{group.namespace}</Secondary>
        </>
      ),
    },
    {
      title: 'Active site',
      width: 15,
      sort: (group) => group.activeSite ?? '',
      cell: (group) => (
        <>
          {group.activeSite ?? <Subtle>None</Subtle>}
          <Secondary>
            <RunningVms group={group} />
          </Secondary>
        </>
      ),
    },
    {
      title: 'Status',
      sort: (group) => SEVERITY[group.readiness.tone],
      cell: (group) => <Status {...group.readiness} />,
    },
    {
      title: 'Site loss',
      sort: (group) => SEVERITY[group.siteLoss.tone],
      cell: (group) => <Status {...group.siteLoss} />,
    },
    {
      title: 'Data at risk',
      sort: ({ dataAtRisk: risk }) => (!risk || risk.unknown ? Number.MAX_SAFE_INTEGER : risk.bytes),
      cell: (group) => {
        const [amount, detail] = briefRiskText(group.dataAtRisk, connection.now()).split(/ \(|\)/);
        return (
          <>
            {amount}
            {detail && <Secondary>{detail}</Secondary>}
          </>
        );
      },
    },
    { title: 'Last test', sort: (group) => group.testedAt ?? 0, cell: (group) => <LastTest group={group} /> },
  ];
  return (
    <View
      title="Protection groups"
      description="The VMs of a group fail over together."
      actions={groups.length > 0 && create}
    >
      <DataTable
        label="protection groups"
        rows={groups}
        columns={columns}
        rowKey={(group) => group.id}
        searchText={(group) => `${group.id} ${group.vms.join(' ')}`}
        filters={[
          filterBy('Namespace', groups, (group) => group.namespace),
          filterBy('Site', groups, (group) => group.activeSite),
          filterBy('Status', groups, (group) => group.readiness.label),
        ]}
        selection={{ keys, onChange: setKeys }}
        toolbar={() => (
          <ActionsMenu
            label={selected.length ? `Actions (${selected.length})` : 'Actions'}
            isDisabled={!selected.length}
            actions={[...bulk, actions.repairAll(selected)]}
          />
        )}
        rowActions={(group) => [
          ...remedies(actions, group),
          actions.failOver(group),
          actions.test(group),
          actions.edit(group),
          actions.delete(group),
        ]}
        empty={
          <Empty title="No protection groups" action={create}>
            Create a group to protect VMs against the loss of their site.
          </Empty>
        }
      />
    </View>
  );
}
