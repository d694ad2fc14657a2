import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { useSession } from '../../api/queries';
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
import { useGroupDetails } from './details';

/** Reconnects replicas after a split brain. An approval covers only the diverged data that is shown. */
export default function RepairDialog({ group }: { group: Group }) {
  const { name, state, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const { query, details } = useGroupDetails(group);
  const [suffix] = useState(() => uniqueSuffix(connection.now()));
  const [reason, setReason] = useState('');
  const [approved, setApproved] = useState('');
  const diverged =
    details?.current.object.status?.virtualMachines?.flatMap(({ name: vm, divergence }) =>
      divergence ? [{ vm, ...divergence }] : [],
    ) ?? [];
  const ids = [...new Set(diverged.flatMap((one) => one.ids))];
  const discards = ids.length > 0;
  const [title, cause] = replicasDiffer(group)
    ? [`Resync the replicas of ${group.name}`, 'Connected replicas differ, and either copy may be the corrupt one.']
    : [`Resolve the split brain of ${group.name}`, 'Both sites wrote to the same disks while they were disconnected.'];
  const isManual = state.zone?.spec.drbdActions !== 'Agent';
  const manifest = requestManifest(
    'Failover',
    name,
    requestName(`${group.name}-reprotect`, suffix),
    {
      protectionGroup: group.name,
      protectionGroupNamespace: group.namespace,
      targetCluster: group.activeSite ?? '',
      reprotect: { discard: ids },
      reason: reason.trim() || undefined,
    },
    useSession(),
  );
  return (
    <ActionDialog
      title={discards ? title : `Reconnect the replicas of ${group.name}`}
      submitLabel={discards ? 'Discard and resync' : 'Reconnect'}
      isDanger={discards}
      isDisabled={!details || isManual || (discards && (approved !== ids.join() || !reason.trim()))}
      submit={() =>
        objects
          .create(name, manifest)
          .then(() =>
            connection.waitFor(({ failovers }) => failovers.find((one) => one.name === manifest.metadata.name)),
          )
      }
      onSuccess={() => void navigate(paths.failover(manifest.metadata.name))}
      {...(isManual
        ? {}
        : { manifest, command: command('pgctl reprotect', [group.id], { discard: discards, reason: reason.trim() }) })}
    >
      <ErrorNotice title="Cannot load the group" error={query.error} />
      {query.isPending && <Loading />}
      {details && (
        <Content component="p">
          {discards ? cause : 'No diverged data is reported.'} The data on {group.activeSite}, where the VMs run, is
          kept.
        </Content>
      )}
      {discards && (
        <>
          <SimpleTable
            label="Diverged data"
            rows={diverged}
            columns={[
              { title: 'VM', cell: (one) => one.vm },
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
        <Notice tone="info" title="Node agents do not run DRBD commands in this deployment">
          <Code label="instructions" text={group.conditions.Reprotecting?.message ?? ''} />
        </Notice>
      ) : (
        <>
          {discards && (
            <CheckField
              label={`Discard the diverged data of ${count(diverged.length, 'VM')} on ${diverged[0].cluster}`}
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
