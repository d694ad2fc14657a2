import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { pathOf, request } from '../../api/client';
import { queryClient, useDeploymentSettings } from '../../api/queries';
import type { Deployment, Onboarding } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { CheckField, ListField } from '../../components/fields';
import { Notice } from '../../components/Status';
import { command } from '../../lib/shell';
import { apiCommand } from './apiCommand';
import { LimitFields, PolicyFields } from './settings';

type Change = Onboarding['DeploymentChange'];

const refresh = () => queryClient.invalidateQueries({ queryKey: ['deployments'] });

const changeProps = (name: string, change: Change) => ({
  submitLabel: 'Save',
  command: apiCommand('PATCH', `/${name}`, change),
  submit: () => request('PATCH', pathOf(name), change).then(refresh),
});

export function LimitsDialog({ deployment }: { deployment: Deployment }) {
  const [limits, setLimits] = useState(deployment.limits ?? {});
  return (
    <ActionDialog title={`Limits of ${deployment.name}`} {...changeProps(deployment.name, { limits })}>
      <Content component="p">
        Groups and VMs beyond a limit are not protected. No limit applies to emergency failovers. An empty field keeps
        its current limit.
      </Content>
      <LimitFields value={limits} onChange={setLimits} />
    </ActionDialog>
  );
}

export function SettingsDialog({ deployment }: { deployment: Deployment }) {
  const [change, setChange] = useState<Change>({});
  const isDenied = useDeploymentSettings(deployment.name).data?.may.change === false;
  const value = { ...(deployment as Change), ...change };
  return (
    <ActionDialog
      title={`Settings of ${deployment.name}`}
      isDisabled={isDenied || !Object.keys(change).length}
      {...changeProps(deployment.name, change)}
    >
      {isDenied && <Notice tone="info" title="You do not have permission to change this deployment." />}
      <ListField
        label="Namespaces"
        help="Separated by commas. VMs in a namespace that you remove are no longer protected."
        placeholder="All namespaces"
        value={value.namespaces ?? []}
        onChange={(namespaces) => setChange({ ...change, namespaces })}
      />
      <PolicyFields value={value} onChange={(changes) => setChange({ ...change, ...changes })} />
    </ActionDialog>
  );
}

export function RemoveDialog({ deployment: { name } }: { deployment: Deployment }) {
  const [force, setForce] = useState(false);
  return (
    <ActionDialog
      title={`Remove ${name}?`}
      submitLabel="Remove"
      isDanger
      confirmWith={name}
      command={command('pgctl deployment delete', [name], { force })}
      submit={() => request('DELETE', `${pathOf(name)}?force=${force}`).then(refresh)}
    >
      <Content component="p">
        Its VMs are no longer protected, and its plans, history and credentials are deleted. The VMs and their data are
        not changed.
      </Content>
      <CheckField
        label="Force the removal"
        help="Removes it even if a group is failed over or a failover is running. You may have to clean up the sites afterwards."
        value={force}
        onChange={setForce}
      />
    </ActionDialog>
  );
}
