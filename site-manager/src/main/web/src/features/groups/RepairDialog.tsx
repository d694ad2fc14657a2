import { Content } from '@patternfly/react-core';
import { useQueries } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { detailsQuery, useSession } from '../../api/queries';
import type { Fact } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { Code } from '../../components/Code';
import { CheckField, ReasonField } from '../../components/fields';
import { SimpleTable } from '../../components/SimpleTable';
import { Loading } from '../../components/States';
import { ErrorNotice, Notice } from '../../components/Status';
import { Secondary, Time } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { bytes, count, parseTime } from '../../lib/format';
import { command } from '../../lib/shell';
import { type Group, replicasDiffer } from '../../model/group';
import { detailsOf } from './details';

/** Reconnects replicas after a split brain. An approval covers only the diverged data that is shown. */
export default function RepairDialog({ groups }: { groups: Group[] }) {
  const { name, state, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const session = useSession();
  const queries = useQueries({
    queries: groups.map((group) =>
      detailsQuery<Fact<'ProtectionGroup'>>(name, ['groups', group.namespace, group.name]),
    ),
  });
  const isLoaded = queries.every((query) => query.isSuccess);
  const subject = groups.length === 1 ? groups[0].name : count(groups.length, 'group');
  const [suffix] = useState(() => uniqueSuffix(connection.now()));
  const [reason, setReason] = useState('');
  const [approved, setApproved] = useState('');
  const diverged = groups.flatMap(
    (group, index) =>
      detailsOf(queries[index].data ?? [], group, state.unreachable)?.current.object.status?.virtualMachines?.flatMap(
        ({ name: vm, divergence }) => (divergence ? [{ group, vm, ...divergence }] : []),
      ) ?? [],
  );
  const ids = [...new Set(diverged.flatMap((one) => one.ids))];
  const discards = ids.length > 0;
  const [title, cause] = groups.every(replicasDiffer)
    ? [`Resync the replicas of ${subject}`, 'Connected replicas differ, and either copy may be the corrupt one.']
    : [`Resolve the split brain of ${subject}`, 'Both sites wrote to the same disks while they were disconnected.'];
  const isManual = state.zone?.spec.drbdActions !== 'Agent';
  const manifests = groups.map((group) =>
    requestManifest(
      'Failover',
      name,
      requestName(`${group.namespace}.${group.name}-reprotect`, suffix),
      {
        protectionGroup: group.name,
        protectionGroupNamespace: group.namespace,
        targetCluster: group.activeSite ?? '',
        reprotect: { discard: [...new Set(diverged.filter((one) => one.group === group).flatMap((one) => one.ids))] },
        reason: reason.trim() || undefined,
      },
      session,
    ),
  );
  const first = manifests[0].metadata.name;
  const submit = async () => {
    for (const one of manifests) await objects.create(name, one);
    await connection.waitFor(({ failovers }) => failovers.find((one) => one.name === first));
  };
  const distinct = (names: (string | undefined)[]) => [...new Set(names)].join(' and ');
  return (
    <ActionDialog
      title={discards ? title : `Reconnect the replicas of ${subject}`}
      submitLabel={discards ? 'Discard and resync' : 'Reconnect'}
      isDanger={discards}
      isDisabled={!isLoaded || isManual || (discards && (approved !== ids.join() || !reason.trim()))}
      submit={submit}
      onSuccess={() => void navigate(groups.length === 1 ? paths.failover(first) : paths.operations)}
      {...(isManual
        ? {}
        : {
            manifest: groups.length === 1 ? manifests[0] : undefined,
            command: groups
              .map((group) => command('pgctl reprotect', [group.id], { discard: discards, reason: reason.trim() }))
              .join('\n'),
          })}
    >
      <ErrorNotice title="Cannot load the groups" error={queries.find((query) => query.error)?.error ?? null} />
      {queries.some((query) => query.isPending) && <Loading />}
      {isLoaded && (
        <Content component="p">
          {discards ? cause : 'No diverged data is reported.'} Each VM keeps the data of the site where it last ran.
        </Content>
      )}
      {discards && (
        <>
          <SimpleTable
            label="Diverged data"
            rows={diverged}
            columns={[
              {
                title: 'VM',
                cell: (one) => (
                  <>
                    {one.vm}
                    <Secondary>{one.group.id}</Secondary>
                  </>
                ),
              },
              {
                title: 'Data to discard',
                cell: (one) => (
                  <>
                    {one.bytes === undefined ? 'Unknown amount' : bytes(one.bytes)}
                    <Secondary>on {one.nodes.join(', ')}</Secondary>
                  </>
                ),
              },
              { title: 'Written after', cell: (one) => <Time at={parseTime(one.since)} /> },
              { title: 'Written before', cell: (one) => <Time at={parseTime(one.until)} /> },
            ]}
          />
          <Notice tone="warning" title="Discarded data cannot be restored">
            To keep a copy, first snapshot the backing volumes on the nodes listed.
          </Notice>
        </>
      )}
      {isManual ? (
        <Notice tone="info" title="Node agents do not run storage commands in this deployment">
          <Code
            label="instructions"
            text={groups.map((group) => `${group.id}: ${group.conditions.Reprotecting?.message ?? ''}`).join('\n\n')}
          />
        </Notice>
      ) : (
        <>
          {discards && (
            <CheckField
              label={`Discard the diverged data of ${count(diverged.length, 'VM')} on ${distinct(diverged.map((one) => one.cluster))}`}
              value={approved === ids.join()}
              onChange={(value) => setApproved(value ? ids.join() : '')}
            />
          )}
          <ReasonField value={reason} onChange={setReason} isRequired={discards} />
        </>
      )}
    </ActionDialog>
  );
}
