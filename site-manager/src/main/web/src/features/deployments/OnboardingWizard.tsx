import { Button, Form, Title, WizardStep } from '@patternfly/react-core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { useNavigate, useSearchParams } from 'react-router';
import { pathOf, request } from '../../api/client';
import { nameError } from '../../api/manifests';
import { REFRESH_MS, reloadSession, useSession } from '../../api/queries';
import type { Deployment, Onboarding } from '../../api/types';
import { useDialog } from '../../components/dialogs';
import { Equivalent } from '../../components/Equivalent';
import { KubeconfigField, ListField, RadioField, TextField } from '../../components/fields';
import { Loaded, NoAccess } from '../../components/States';
import { ErrorNotice, Notice } from '../../components/Status';
import { Facts, Message } from '../../components/Text';
import { StepWizard } from '../../components/StepWizard';
import { View } from '../../components/View';
import { pathsOf } from '../../lib/paths';
import { command } from '../../lib/shell';
import { ROLES } from '../../model/site';
import { SettingsDialog } from './dialogs';
import { phaseVerdict } from './phase';
import { PreflightPanel } from './Preflight';
import { LimitFields, PolicyFields } from './settings';

type Order = Onboarding['DeploymentOrder'];

const MAX_NAME = 40;
const PREFLIGHT_INTERVAL_MS = 10_000;
const PARENTS: [string, string][] = [['Deployments', '/deployments']];
const BLANK: Order = {
  name: '',
  storageModel: 'linstor',
  protocol: 'C',
  drbdActions: 'Agent',
  clusters: { primary: { name: '', kubeconfig: '' }, dr: { name: '', kubeconfig: '' } },
};

const Fields = ({ children }: { children: ReactNode }) => (
  <Form isWidthLimited onSubmit={(event) => event.preventDefault()}>
    {children}
  </Form>
);

function Steps({ onCreated }: { onCreated: (name: string) => void }) {
  const navigate = useNavigate();
  const [order, setOrder] = useState(BLANK);
  const create = useMutation({
    mutationFn: () => request('POST', 'onboarding/deployments', order).then(reloadSession),
  });
  const change = (changes: Partial<Order>) => setOrder((before) => ({ ...before, ...changes }));
  const { primary, dr } = order.clusters;
  const siteError = (role: 'primary' | 'dr') =>
    nameError(order.clusters[role].name) ??
    (role === 'dr' && primary.name === dr.name ? 'The sites must have different names.' : undefined);
  const firstInvalid = nameError(order.name, MAX_NAME)
    ? 1
    : siteError('primary') || siteError('dr') || !primary.kubeconfig || !dr.kubeconfig
      ? 2
      : Infinity;
  const list = (items: string[]) => (items.length ? items : undefined);

  const site = (role: 'primary' | 'dr') => {
    const cluster = order.clusters[role];
    const set = (changes: Partial<typeof cluster>) =>
      setOrder((before) => ({
        ...before,
        clusters: { ...before.clusters, [role]: { ...before.clusters[role], ...changes } },
      }));
    return (
      <>
        <TextField
          label={`${ROLES[role]} name`}
          isRequired
          value={cluster.name}
          onChange={(name) => set({ name })}
          error={cluster.name ? siteError(role) : undefined}
        />
        <KubeconfigField
          label={`${ROLES[role]} kubeconfig`}
          site={cluster.name}
          value={cluster.kubeconfig}
          onChange={(kubeconfig) => set({ kubeconfig })}
        />
      </>
    );
  };
  // Credentials are never displayed.
  const masked = (cluster: typeof primary) => ({ ...cluster, kubeconfig: `<the kubeconfig of ${cluster.name}>` });
  const file = { ...order, clusters: { primary: masked(primary), dr: masked(dr) } };
  return (
    <StepWizard
      hasUnsavedInput={order !== BLANK && !create.isSuccess}
      onClose={() => void navigate('/deployments')}
      onSave={() => create.mutate(undefined, { onSuccess: () => onCreated(order.name) })}
    >
      <WizardStep id="details" name="Details" footer={{ isNextDisabled: firstInvalid <= 1 }}>
        <Fields>
          <TextField
            label="Name"
            isRequired
            value={order.name}
            onChange={(name) => change({ name })}
            error={order.name ? nameError(order.name, MAX_NAME) : undefined}
          />
          <ListField
            label="Namespaces"
            placeholder="All namespaces"
            help="Separated by commas. Required if another deployment uses one of the clusters."
            value={order.namespaces ?? []}
            onChange={(items) => change({ namespaces: list(items) })}
          />
          <RadioField
            label="Storage"
            value={order.storageModel ?? 'linstor'}
            onChange={(storageModel) => change({ storageModel })}
            choices={[
              {
                value: 'linstor',
                label: 'LINSTOR',
                description: 'The disks are LINSTOR volumes with a replica at each site.',
              },
              {
                value: 'drbd-operator',
                label: 'DRBD Operator',
                description: 'VMs start on ordinary disks, which are replicated on request.',
              },
            ]}
          />
          <RadioField
            label="Expected replication"
            value={order.protocol ?? 'C'}
            onChange={(protocol) => change({ protocol })}
            choices={[
              { value: 'C', label: 'Synchronous', description: 'A write completes once both sites have it.' },
              {
                value: 'A',
                label: 'Asynchronous',
                description:
                  'For distant sites. Recent writes can be lost with a site. Disks need an asynchronous storage class or policy.',
              },
            ]}
          />
        </Fields>
      </WizardStep>
      <WizardStep id="sites" name="Sites" isDisabled={firstInvalid < 2} footer={{ isNextDisabled: firstInvalid <= 2 }}>
        <Fields>
          {site('primary')}
          {site('dr')}
          <ListField
            label="Allowed address ranges"
            help="Optional. The ranges that the API servers may be in, such as 10.0.0.0/8, separated by commas."
            value={order.allowedCidrs ?? []}
            onChange={(items) => change({ allowedCidrs: list(items) })}
          />
        </Fields>
      </WizardStep>
      <WizardStep id="policies" name="Policies and limits" isDisabled={firstInvalid < 3}>
        <Fields>
          <PolicyFields value={order} onChange={change} />
          <Title headingLevel="h2" size="md">
            Limits
          </Title>
          <LimitFields value={order.limits ?? {}} onChange={(limits) => change({ limits })} />
        </Fields>
      </WizardStep>
      <WizardStep
        id="review"
        name="Review"
        isDisabled={firstInvalid < 4}
        footer={{ nextButtonText: 'Create', isNextDisabled: create.isPending }}
      >
        <div className="sr-stack">
          <ErrorNotice title="The deployment was not created" error={create.error} />
          <Facts
            isHorizontal
            items={{
              Name: order.name,
              Namespaces: order.namespaces?.join(', ') ?? 'All',
              [ROLES.primary]: primary.name,
              [ROLES.dr]: dr.name,
              Storage: `${order.storageModel === 'linstor' ? 'LINSTOR' : 'DRBD Operator'}, ${order.protocol === 'C' ? 'synchronous' : 'asynchronous'}`,
              'Site loss': order.failureResponse === 'Automatic' ? 'Fail over automatically' : 'Wait for a user',
              'Storage commands': order.drbdActions === 'Agent' ? 'Run by node agents' : 'Run by an administrator',
              'Accepted DRBD versions': order.acceptedDrbdVersions?.join(', ') || 'None',
            }}
          />
          <Equivalent manifest={file} command={command('pgctl deployment create', ['-f', `${order.name}.yaml`])} />
        </div>
      </WizardStep>
    </StepWizard>
  );
}

function Activation({ name }: { name: string }) {
  const navigate = useNavigate();
  const { open } = useDialog();
  const query = useQuery({
    queryKey: ['activation', name],
    queryFn: () => request<Deployment>('GET', pathOf(name)),
    refetchInterval: REFRESH_MS,
    gcTime: 0,
  });
  return (
    <Loaded query={query} what="the deployment">
      {(deployment) => {
        const { tone, label, detail } = phaseVerdict(deployment);
        const isActive = deployment.phase === 'Active';
        return (
          <>
            <Notice
              tone={tone}
              title={isActive ? `${name} is active` : label}
              isLiveRegion
              actionLinks={
                isActive ? (
                  <Button size="sm" onClick={() => void navigate(pathsOf(name).vms)}>
                    Protect VMs
                  </Button>
                ) : (
                  deployment.phase === 'Observing' && (
                    <Button
                      size="sm"
                      variant="secondary"
                      onClick={() => open(<SettingsDialog deployment={deployment} />)}
                    >
                      Edit settings
                    </Button>
                  )
                )
              }
            >
              {detail && (
                <div>
                  <Message text={detail} isExpanded />
                </div>
              )}
              {isActive
                ? 'Both sites passed the required checks.'
                : 'The deployment becomes active automatically once both sites pass the checks. You can leave this page.'}
            </Notice>
            {!!deployment.conditions?.length && (
              <PreflightPanel
                key={deployment.phase}
                deployment={name}
                intervalMs={!isActive && PREFLIGHT_INTERVAL_MS}
              />
            )}
          </>
        );
      }}
    </Loaded>
  );
}

export function OnboardingWizard() {
  const { mayOnboard } = useSession();
  const [params, setParams] = useSearchParams();
  const created = params.get('created');
  return (
    <View title="Onboard deployment" parents={PARENTS} isWizard={mayOnboard && !created}>
      {!mayOnboard ? (
        <NoAccess>Onboarding requires the platform administrator role.</NoAccess>
      ) : created ? (
        <Activation name={created} />
      ) : (
        <Steps onCreated={(name) => setParams({ created: name }, { replace: true })} />
      )}
    </View>
  );
}
