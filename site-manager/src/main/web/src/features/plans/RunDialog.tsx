import { Content } from '@patternfly/react-core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { objects } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { useSession } from '../../api/queries';
import type { Spec } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { CheckField, RadioField, ReasonField, SelectField } from '../../components/fields';
import { type KeepNetworks, KeepNetworksFields } from '../../components/KeepNetworksFields';
import { ErrorNotice, Notice } from '../../components/Status';
import { Message } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { count, duration, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import { countOf, forecastOf } from '../../model/forecast';
import { allSteps, groupsByStage, type Plan } from '../../model/plan';
import { isDown, otherSite } from '../../model/site';
import type { State } from '../../model/state';
import { Checking, PowerOffField, Preview } from '../failover/Preview';

const DRY_RUN_TIMEOUT_MS = 90_000;

function groupsOf(plan: Plan, state: State) {
  const ids = new Set(groupsByStage(plan.spec, state.groups).flat());
  return state.groups.filter((group) => ids.has(group.id));
}

/** The surviving site, or else the one where most of the plan's groups do not run. */
function defaultTarget(plan: Plan, state: State): string {
  const [primary, dr] = state.sites;
  const groups = groupsOf(plan, state);
  const isAtDr = groups.filter((group) => group.activeSite === dr.name).length > groups.length / 2;
  return (otherSite(state.sites, state.sites.find(isDown)?.name) ?? (isAtDr ? primary : dr)).name;
}

/** The props of a dialog that creates a run and then opens it. */
function useRunRequest(plan: Plan, spec: Spec<'RecoveryRun'>) {
  const { name, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const { close } = useDialog();
  const [suffix] = useState(() => uniqueSuffix(connection.now()));
  const run = requestName(plan.name, suffix);
  const manifest = requestManifest('RecoveryRun', name, run, spec, useSession());
  return {
    manifest,
    command: command(`pgctl plan ${spec.type === 'test' ? 'test' : 'run'}`, [plan.name], {
      deployment: name,
      to: spec.targetCluster,
      emergency: spec.type === 'emergency',
      force: spec.force,
      keep: spec.keep,
      'keep-networks': spec.keepNetworks,
      'probe-address': spec.probeAddresses,
      reason: spec.reason,
    }),
    submit: () =>
      objects.create(name, manifest).then(() => connection.waitFor(({ runs }) => runs.find((one) => one.name === run))),
    onSuccess: () => {
      close();
      void navigate(paths.run(run));
    },
  };
}

function useDryRun(plan: Plan, spec: Spec<'RecoveryRun'>) {
  const { name, state, connection } = useDeployment();
  const session = useSession();
  return useQuery({
    queryKey: ['plan-dry-run', name, spec, state.sites.map((site) => site.status)],
    queryFn: async () => {
      const run = requestName(`${plan.name}-dry-run`, uniqueSuffix(connection.now()));
      const created = await objects.create(
        name,
        requestManifest('RecoveryRun', name, run, { ...spec, dryRun: true }, session),
      );
      const result = await connection.waitFor((latest) => {
        const status = latest.dryRunRuns.find((one) => one.name === run && !one.isOpen)?.status;
        if (!status) return undefined;
        const forecasts = (status.steps ?? []).flatMap((step) => {
          const [group, dryRun] = [
            latest.groups.find((one) => one.id === step.name),
            latest.dryRuns.find((one) => one.name === step.child),
          ];
          return group && dryRun ? [forecastOf(group, dryRun)] : [];
        });
        return { status, forecasts };
      }, DRY_RUN_TIMEOUT_MS);
      void objects.delete(name, 'RecoveryRun', run, created.metadata.uid ?? '').catch(() => {});
      if (!result) throw new Error('The control plane did not respond. Check that it is running, then try again.');
      return result;
    },
    staleTime: Infinity,
    gcTime: 0,
    retry: false,
    structuralSharing: false,
  });
}

export function RunDialog({ plan }: { plan: Plan }) {
  const { state } = useDeployment();
  const [target, setTarget] = useState(() => defaultTarget(plan, state));
  const source = otherSite(state.sites, target)!;
  const [type, setType] = useState<'planned' | 'emergency'>(isDown(source) ? 'emergency' : 'planned');
  const [reason, setReason] = useState('');
  const dryRun = useDryRun(plan, { plan: plan.name, type, targetCluster: target });
  const result = dryRun.isFetching || dryRun.error ? undefined : dryRun.data;
  const [confirmedFor, setConfirmedFor] = useState<typeof result>();
  const force = !!result && confirmedFor === result;
  const isEmergency = type === 'emergency';
  const unconfirmed = countOf(result?.forecasts ?? [], 'NeedsConfirmation');
  const isRefused = result?.status.state === 'Failed';
  // An emergency run goes on without the groups that fail.
  const canRun =
    !!result && (!isRefused || (isEmergency && countOf(result.forecasts, 'Ready') + (force ? unconfirmed : 0) > 0));
  const request = useRunRequest(plan, {
    plan: plan.name,
    type,
    targetCluster: target,
    force: force || undefined,
    reason: reason.trim() || undefined,
  });
  const { forecast } = plan.status;
  return (
    <ActionDialog
      title={`Run ${plan.name}`}
      submitLabel="Run plan"
      isDanger={isEmergency}
      isDisabled={!canRun || (isEmergency && !reason.trim())}

      {...request}
    >
      <SelectField
        label="Target site"
        value={target}
        onChange={setTarget}
        choices={state.sites.map((site) => ({
          value: site.name,
          label: isDown(site) ? `${site.name} (down)` : site.name,
          isDisabled: isDown(site),
        }))}
      />
      <RadioField
        label="Type"
        value={type}
        onChange={setType}
        choices={[
          {
            value: 'planned',
            label: 'Planned',
            isDisabled: isDown(source),
            description: isDown(source)
              ? `Not possible while ${source.name} is down.`
              : 'Stops and verifies all groups first. If one fails until then, all are rolled back.',
          },
          {
            value: 'emergency',
            label: 'Emergency',
            description: `Works without ${source.name}. Writes that were not replicated are lost.`,
          },
        ]}
      />
      {!isDown(source) && (
        <Content component="p">
          These VMs shut down on {source.name}, and start on {target} in {count(plan.spec.stages.length, 'stage')}.
          Expected downtime:{' '}
          {forecast ? `about ${duration(forecast.p50Seconds)}, plus the shutdown` : 'not measured yet'}.
        </Content>
      )}
      {dryRun.isFetching ? <Checking /> : <ErrorNotice title="The dry run failed" error={dryRun.error} />}
      {isRefused && !unconfirmed && (
        <Notice tone="danger" title="The dry run found a problem">
          <Message text={result.status.failure ?? result.status.message ?? ''} />
        </Notice>
      )}
      {result?.status.warnings?.map((warning) => (
        <Notice key={warning} tone="warning" title={<Message text={warning} />} />
      ))}
      {result &&
        result.forecasts.length > 0 &&
        (!isRefused || result.forecasts.some((one) => one.vms.some((vm) => vm.outcome !== 'Ready'))) && (
          <Preview forecasts={result.forecasts} showDowntime={false} checkAgain={() => void dryRun.refetch()} />
        )}
      {unconfirmed > 0 && (
        <PowerOffField
          source={source}
          vms={unconfirmed}
          value={force}
          onChange={(value) => setConfirmedFor(value ? result : undefined)}
        />
      )}
      <ReasonField value={reason} onChange={setReason} isRequired={isEmergency} />
    </ActionDialog>
  );
}

export function TestPlanDialog({ plan }: { plan: Plan }) {
  const { state } = useDeployment();
  const [target] = useState(() => defaultTarget(plan, state));
  const [reason, setReason] = useState('');
  const [keep, setKeep] = useState(false);
  const [networks, setNetworks] = useState<KeepNetworks>({});
  const skipped = allSteps(plan.spec)
    .filter((step) => step.approval && !step.when?.types?.includes('test'))
    .map((step) => step.name);
  const request = useRunRequest(plan, {
    plan: plan.name,
    type: 'test',
    targetCluster: target,
    keep: keep || undefined,
    ...networks,
    reason: reason.trim() || undefined,
  });
  return (
    <ActionDialog title={`Test ${plan.name}`} submitLabel="Start test" {...request}>
      <Content component="p">
        Copies of {count(groupsOf(plan, state).length, 'group')} start in an isolated namespace on {target}, stage by
        stage, and are then removed. Production keeps running, but its writes pause briefly for the snapshots.
      </Content>
      {skipped.length > 0 && (
        <Notice tone="info" title={`The test skips ${count(skipped.length, 'approval')}: ${someOf(skipped)}`}>
          To include one, add test to the types of run that it applies to.
        </Notice>
      )}
      <CheckField
        label="Keep the test VMs"
        help="You can inspect them for 24 hours, or until you clean up the test."
        value={keep}
        onChange={setKeep}
      />
      <KeepNetworksFields
        value={networks}
        onChange={setNetworks}
        hasProbes={allSteps(plan.spec).some((step) => step.probe)}
      />
      <ReasonField value={reason} onChange={setReason} />
    </ActionDialog>
  );
}
