import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { pathOf, request } from '../../api/client';
import { queryClient } from '../../api/queries';
import type { Onboarding } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { CheckField, KubeconfigField } from '../../components/fields';
import { Notice } from '../../components/Status';
import { useDeployment } from '../../feed/context';
import { count, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import type { Site } from '../../model/site';

export default function ReplaceSiteDialog({ site }: { site: Site }) {
  const { name, state, paths } = useDeployment();
  const { close } = useDialog();
  const navigate = useNavigate();
  const [kubeconfig, setKubeconfig] = useState('');
  const [abandon, setAbandon] = useState<string[]>([]);
  const stranded = state.groups
    .filter((group) => group.activeSite === site.name || group.notRecovered.length)
    .map((group) => group.id);
  const body: Onboarding['SiteReplacement'] = {
    site: site.name,
    kubeconfig,
    abandon: abandon.length ? abandon : undefined,
  };
  return (
    <ActionDialog
      title={`Replace ${site.name}`}
      submitLabel="Replace site"
      isDanger
      confirmWith={site.name}
      isDisabled={!kubeconfig || stranded.some((id) => !abandon.includes(id))}
      command={command('pgctl deployment replace-site', [name], {
        site: site.name,
        kubeconfig: 'new.kubeconfig',
        abandon: abandon.join(','),
      })}
      submit={() => request('POST', pathOf(name, 'site-replacement'), body)}
      onSuccess={() => {
        close();
        void queryClient.resetQueries({ queryKey: ['preflight', name] });
        void navigate(paths.sites);
      }}
    >
      <Notice tone="warning" title="The old cluster can never rejoin this deployment">
        VMs at the other site keep running.
      </Notice>
      <Content component="p">
        The new cluster needs KubeVirt, the storage classes, the CRDs and the namespaces of the VMs, and must pass the
        preflight checks. Afterwards, install its node agents, and run the commands that <code>pgctl status</code> lists
        to add its replicas.
      </Content>
      <KubeconfigField
        label="Kubeconfig of the new cluster"
        site={site.name}
        value={kubeconfig}
        onChange={setKubeconfig}
      />
      {stranded.length > 0 && (
        <CheckField
          label={`Abandon the unrecovered VMs of ${count(stranded.length, 'group')}`}
          value={stranded.every((id) => abandon.includes(id))}
          onChange={(value) => setAbandon(value ? stranded : [])}
          help={`${someOf(stranded)}. Recover them first if you can. Abandoned VMs stay stopped, and nothing is deleted.`}
        />
      )}
    </ActionDialog>
  );
}
