import { Content } from '@patternfly/react-core';
import { useRef, useState } from 'react';
import { pathOf, request } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import { CheckField } from '../../components/fields';
import { Notice } from '../../components/Status';
import { Message } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { count, someOf, sum } from '../../lib/format';
import { command } from '../../lib/shell';
import { hasSucceeded, isOpen } from '../../model/failover';
import { siteOfNode } from '../../model/finding';
import { wouldStart } from '../../model/forecast';
import type { Group } from '../../model/group';
import { otherSite, type Site } from '../../model/site';
import { Checking, Preview } from '../failover/Preview';
import { startAll, useFailoverRequest, useForecasts } from '../failover/requests';
import { WriteError } from '../groups/WriteError';

/** As pgctl node recover. */
const FAILOVER_TIMEOUT_MS = 600_000;

/** Brings back the VMs of a dead node, as pgctl node recover does. */
export default function NodeDialog({ node, site }: { node: string; site: Site }) {
  const { name, state, connection } = useDeployment();
  const target = otherSite(state.sites, site.name)!.name;
  const findingOf = (group: Group) =>
    group.findings.find((one) => one.action?.type === 'RecoverNode' && one.about?.name === node);
  // The confirmation applies to the groups that were shown.
  const [groups] = useState(() => state.groups.filter(findingOf));
  const [isAllLeaving, setAllLeaving] = useState(false);
  const leaving = groups.filter((group) => isAllLeaving || findingOf(group)?.action?.target !== site.name);
  const staying = groups.filter((group) => !leaving.includes(group));
  const restarts = staying.flatMap((group) => findingOf(group) ?? []);
  // A forced failover takes every unreachable node of its group to be off.
  const nodes = [
    ...new Set([
      node,
      ...leaving
        .flatMap((group) => group.findings)
        .flatMap((one) => (siteOfNode(one) === site.name && one.about?.name) || []),
    ]),
  ];

  const options = { target, emergency: true };
  const { forecasts, checkAgain } = useForecasts(leaving, options);
  const failover = useFailoverRequest({
    ...options,
    forecasts: forecasts ?? [],
    isConfirmed: true,
    reason: `node down: ${someOf(nodes)}`,
  });
  /** Once this dialog has started failovers: their groups, and the failovers that existed before. */
  const started = useRef<{ groups: string[]; earlier: Set<string> }>(undefined);
  const haveSucceeded = async (ids: string[]) => {
    if (!ids.every((id) => started.current?.groups.includes(id))) return false;
    const ended = await connection.waitFor((now) => {
      const own = ids.flatMap(
        (id) => now.failovers.find((one) => one.group === id && !started.current?.earlier.has(one.name)) ?? [],
      );
      return own.length === ids.length && !own.some(isOpen) ? own : undefined;
    }, FAILOVER_TIMEOUT_MS);
    return !!ended?.every(hasSucceeded);
  };
  const submit = async () => {
    // After a refused restart, the user may choose to fail the remaining groups over too.
    const before = started.current ?? {
      groups: [] as string[],
      earlier: new Set(state.failovers.map((one) => one.name)),
    };
    const added = (forecasts ?? []).filter((one) => wouldStart(one, true) && !before.groups.includes(one.group.id));
    if (added.length) {
      await startAll(failover.start);
      started.current = { ...before, groups: [...before.groups, ...added.map((one) => one.group.id)] };
    }
    if (!staying.length) return;
    // The taint would restart these VMs too, on the data that made a failover necessary.
    const failedOver = leaving.map((group) => group.id);
    if (!(await haveSucceeded(failedOver)))
      throw new Error(
        `The other VMs were not restarted, because that would also restart those that have not failed over, which may lose data. Check Operations. To restart them all anyway, run: ${command('pgctl node recover', nodes, { to: site.name })}`,
      );
    await request('POST', pathOf(name, 'sites', site.name, 'nodes', node, 'out-of-service'), { failedOver });
  };

  return (
    <ActionDialog
      title={`Recover the VMs of ${node}`}
      submitLabel="Recover VMs"
      isDanger
      isDisabled={!forecasts || (!staying.length && !failover.vms)}
      confirmWith={nodes.join(' ')}
      confirms={nodes.length > 1 ? 'they are powered off' : 'it is powered off'}
      command={command('pgctl node recover', nodes, { to: isAllLeaving && target })}
      submit={submit}
      renderError={(error, retry) => (
        <WriteError
          error={error}
          site={site.name}
          retry={retry}
          alternative={`Fail over to ${target} instead, or ask an administrator of ${site.name} to run the command`}
        />
      )}
    >
      {staying.length > 0 && (
        <Content component="p">
          To restart on other nodes of {site.name}:{' '}
          {count(
            sum(restarts, (one) => one.count),
            'VM',
          )}{' '}
          ({someOf(restarts.flatMap((one) => one.subjects.map((vm) => vm.name)))}). The node is marked as out of
          service, which also restarts its other pods and VMs, in all namespaces. That is refused if a protected VM of
          any deployment could lose data.
        </Content>
      )}
      {leaving.length > 0 && (
        <>
          <Content component="p">
            To fail over to {target}, with all their VMs: {someOf(leaving.map((group) => group.id))}.
          </Content>
          {!isAllLeaving && <Message text={leaving.flatMap((group) => findingOf(group)?.details ?? []).join('\n')} />}
          {forecasts ? <Preview forecasts={forecasts} showDowntime={false} checkAgain={checkAgain} /> : <Checking />}
        </>
      )}
      {(isAllLeaving || staying.length > 0) && (
        <CheckField
          label={`Fail over to ${target} instead`}
          help={`This needs no login at ${site.name}, but also stops the groups' other VMs.`}
          value={isAllLeaving}
          onChange={setAllLeaving}
        />
      )}
      <Notice tone="warning" title="Make sure that the node is powered off">
        A node that is only cut off keeps writing, and two copies of a VM corrupt its data.
      </Notice>
    </ActionDialog>
  );
}
