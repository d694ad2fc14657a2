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
import { siteOfNode } from '../../model/finding';

import type { Group } from '../../model/group';
import { otherSite, type Site } from '../../model/site';
import { Checking, Preview } from '../failover/Preview';
import { startAll, useFailoverRequest, useForecasts } from '../failover/requests';
import { WriteError } from '../groups/WriteError';

const FENCE_TIMEOUT_MS = 60_000;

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
  const hasStarted = useRef(false);
  const submit = async () => {
    if (failover.vms && !hasStarted.current) {
      await startAll(failover.start);
      hasStarted.current = true;
    }
    if (!staying.length) return;
    // The taint would restart these VMs too, on the data that made a failover necessary.
    const mustLeave = leaving.map((group) => group.id);
    const haveLeft = await connection.waitFor(
      (now) => now.groups.every((one) => !mustLeave.includes(one.id) || one.activeSite !== site.name),
      FENCE_TIMEOUT_MS,
    );
    if (!haveLeft)
      throw new Error(
        `The other VMs were not restarted, because that would also restart those that have not failed over, which may lose data. Check Operations. To restart them all anyway, run: ${command('pgctl node recover', nodes, { to: site.name })}`,
      );
    await request('POST', pathOf(name, 'sites', site.name, 'nodes', node, 'out-of-service'), {});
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
          service, which also restarts its other pods and VMs, in all namespaces.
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
