import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { ErrorNotice, Notice } from '../../components/Status';
import { useDeployment } from '../../feed/context';
import { count, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import type { Group } from '../../model/group';
import { QUORUM } from '../../model/resources';
import { placeOf, siteOf, useGroupDetails } from './details';
import { WriteError } from './WriteError';

/** Only an original is deleted, because a copy would be restored. If that was at the standby site, the active site's copy becomes the original. */
export default function DeleteGroupDialog({ group }: { group: Group }) {
  const { name, paths } = useDeployment();
  const { close } = useDialog();
  const navigate = useNavigate();
  const { query, details } = useGroupDetails(group);
  const [deletedUid, setDeletedUid] = useState<string>();
  const original = details?.original?.object.meta?.uid === deletedUid ? undefined : details?.original;
  const isLast = !original || original.cluster === QUORUM || !group.activeSite || original.cluster === group.activeSite;
  return (
    <ActionDialog
      title={`Delete ${group.name}?`}
      submitLabel="Delete"
      isDanger
      isDisabled={!original}
      confirmWith={group.name}
      command={command('pgctl delete protectiongroup', [group.id])}
      submit={() => objects.delete(name, 'ProtectionGroup', group.name, original!.object.meta!.uid!, siteOf(original!))}
      onSuccess={() => {
        if (isLast) {
          close();
          void navigate(paths.groups);
        } else setDeletedUid(original.object.meta?.uid);
      }}
      renderError={(error, retry) => (
        <WriteError
          error={error}
          site={original && siteOf(original)?.site}
          retry={retry}
          alternative="Ask an administrator to run the command"
        />
      )}
    >
      <Content component="p">
        This ends the protection of {count(group.vms.length, 'VM')}: {someOf(group.vms)}. They keep running at the
        active site, and their copies at the standby site are deleted.
      </Content>
      <ErrorNotice title="Cannot load the group" error={query.error} />
      {!isLast && (
        <Notice tone="info" title="This takes two steps">
          The group is deleted in {placeOf(original)} first, and then on {group.activeSite}.
        </Notice>
      )}
      {deletedUid && (
        <Notice
          tone={original ? 'warning' : 'progress'}
          title={
            original
              ? `Select Delete again to delete it on ${original.cluster}`
              : 'Waiting for the active site to take over the group'
          }
        />
      )}
    </ActionDialog>
  );
}
