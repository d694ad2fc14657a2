import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { pathOf, request } from '../../api/client';
import { queryClient } from '../../api/queries';
import type { Onboarding } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { KubeconfigField, SelectField, TextField } from '../../components/fields';
import { useDeployment } from '../../feed/context';
import { command } from '../../lib/shell';
import { apiCommand } from '../deployments/apiCommand';

type Credential = Onboarding['Rotation']['credential'];

export function RotateDialog({ initial }: { initial: Credential }) {
  const { name, state } = useDeployment();
  const { close } = useDialog();
  const [credential, setCredential] = useState(initial);
  const [kubeconfig, setKubeconfig] = useState('');
  const site = state.sites.find(({ role }) => credential === `${role}-kubeconfig`);
  const choices: { value: Credential; label: string }[] = [
    ...state.sites.map((one) => ({ value: `${one.role}-kubeconfig` as const, label: `Kubeconfig of ${one.name}` })),
    ...state.sites.map((one) => ({
      value: `${one.role}-agents` as const,
      label: `Kafka password of the node agents on ${one.name}`,
    })),
    { value: 'kafka-controller', label: 'Kafka password of the control plane' },
    { value: 'kafka-reader', label: 'Kafka password of event readers' },
  ];
  return (
    <ActionDialog
      title="Rotate a credential"
      submitLabel="Rotate"
      isDisabled={!!site && !kubeconfig}
      command={
        site
          ? command('pgctl deployment replace-credential', [name], { site: site.name, file: 'new.kubeconfig' })
          : apiCommand('POST', `/${name}/credentials:rotate`, { credential })
      }
      submit={() =>
        request('POST', pathOf(name, 'credentials'), { credential, kubeconfig: site ? kubeconfig : undefined })
      }
      onSuccess={() => {
        close();
        void queryClient.resetQueries({ queryKey: ['preflight', name] });
      }}
    >
      <SelectField
        label="Credential"
        value={credential}
        choices={choices}
        onChange={(next) => {
          setCredential(next);
          setKubeconfig('');
        }}
      />
      {site && (
        <KubeconfigField
          key={credential}
          label="New kubeconfig"
          site={site.name}
          value={kubeconfig}
          onChange={setKubeconfig}
        />
      )}
      <Content component="p">
        {site
          ? 'The new kubeconfig is tested before it replaces the old one.'
          : credential.endsWith('agents')
            ? 'The old password works for one more day. Update the Secret of the agents before then: all deployments on that cluster share it.'
            : 'The old password works for ten more minutes.'}
      </Content>
    </ActionDialog>
  );
}

export function MaintenanceDialog({ start }: { start: boolean }) {
  const { name } = useDeployment();
  const [reason, setReason] = useState('');
  const body: Onboarding['Cordon'] = start ? { cordoned: true, reason: reason.trim() } : { cordoned: false };
  const label = `${start ? 'Start' : 'End'} maintenance`;
  return (
    <ActionDialog
      title={`${label} of ${name}?`}
      submitLabel={label}
      isDisabled={start && !reason.trim()}
      command={apiCommand('POST', `/${name}:cordon`, body)}
      submit={() => request('POST', pathOf(name, 'cordon'), body)}
    >
      <Content component="p">
        {start
          ? 'This cordons the deployment: new groups and planned failovers are refused. Replication continues, and emergency failovers still work.'
          : 'New groups and planned failovers are accepted again.'}
      </Content>
      {start && <TextField label="Reason" isRequired maxLength={200} value={reason} onChange={setReason} />}
    </ActionDialog>
  );
}
