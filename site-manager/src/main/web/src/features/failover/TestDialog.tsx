import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { useSession } from '../../api/queries';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { CheckField } from '../../components/fields';
import { type KeepNetworks, KeepNetworksFields } from '../../components/KeepNetworksFields';
import { useDeployment } from '../../feed/context';
import { count, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import type { Group } from '../../model/group';
import { otherSite } from '../../model/site';

export default function TestDialog({ group }: { group: Group }) {
  const { name, state, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const { close } = useDialog();
  const [suffix] = useState(() => uniqueSuffix(connection.now()));
  const [keep, setKeep] = useState(false);
  const [networks, setNetworks] = useState<KeepNetworks>({});
  const manifest = requestManifest(
    'TestFailover',
    name,
    requestName(`${group.name}-test`, suffix),
    {
      protectionGroupRef: { name: group.name, namespace: group.namespace },
      cleanupPolicy: keep ? 'Manual' : 'Automatic',
      keepNetworks: networks.keepNetworks,
    },
    useSession(),
  );
  return (
    <ActionDialog
      title={`Test ${group.name}`}
      submitLabel="Start test"
      manifest={manifest}
      command={command('pgctl test', [group.id], { keep, 'keep-networks': networks.keepNetworks })}
      submit={() => objects.create(name, manifest)}
      onSuccess={() => {
        close();
        void navigate(`${paths.operations}/tests`);
      }}
    >
      <Content component="p">
        Copies of {count(group.vms.length, 'VM')} ({someOf(group.vms)}) start in an isolated namespace on{' '}
        {otherSite(state.sites, group.activeSite)?.name}. Production keeps running, but its writes pause briefly for the
        snapshots.
      </Content>
      <CheckField
        label="Keep the test VMs"
        help="You can inspect them for 24 hours, or until you clean up the test."
        value={keep}
        onChange={setKeep}
      />
      <KeepNetworksFields value={networks} onChange={setNetworks} />
    </ActionDialog>
  );
}
