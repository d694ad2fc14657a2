import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { ActionDialog } from '../../components/ActionDialog';
import { useDialog } from '../../components/dialogs';
import { CheckField, RadioField, ReasonField } from '../../components/fields';
import { useDeployment } from '../../feed/context';
import { count } from '../../lib/format';
import { countOf } from '../../model/forecast';
import type { Group } from '../../model/group';
import { isDown, otherSite } from '../../model/site';
import { BootGaps } from './PlanPreview';
import { Checking, PowerOffField, Preview } from './Preview';
import { startAll, useFailoverRequest, useForecasts } from './requests';

/** Previews a failover with dry runs, and starts it. If data may be lost, it requires a reason. */
export default function FailoverDialog({ groups, target, verb }: { groups: Group[]; target: string; verb: string }) {
  const { state, paths } = useDeployment();
  const navigate = useNavigate();
  const { close } = useDialog();
  const source = otherSite(state.sites, target)!;
  const [emergency, setEmergency] = useState(
    isDown(source) || groups.every((group) => group.findings.some((one) => one.action?.emergency)),
  );
  const [allowsPartial, setAllowsPartial] = useState(false);
  const [reason, setReason] = useState('');
  const options = { target, emergency, partial: allowsPartial && !emergency };
  const { forecasts, checkAgain, isConfirmed, setConfirmed } = useForecasts(groups, options);

  const { vms, start, ...equivalent } = useFailoverRequest({
    ...options,
    forecasts: forecasts ?? [],
    isConfirmed,
    reason,
  });

  const single = groups.length === 1 ? groups[0] : undefined;
  const unconfirmed = countOf(forecasts ?? [], 'NeedsConfirmation');
  const isRisky = emergency || options.partial || !!forecasts?.some((one) => !one.lossless && !one.refusal);
  const offersPartial = !emergency && !!single && single.vms.length > 1 && (allowsPartial || !!forecasts?.[0].refusal);
  return (
    <ActionDialog
      title={`${verb} ${single?.name ?? count(groups.length, 'group')} to ${target}`}
      submitLabel={vms ? `${verb} ${count(vms, 'VM')}` : verb}
      {...(vms ? equivalent : {})}
      isDanger={isRisky}
      isDisabled={!vms || (isRisky && !reason.trim())}

      submit={() => startAll(start)}
      onSuccess={() => {
        close();
        void navigate(paths.operations);
      }}
    >
      <RadioField
        label="Type"
        value={emergency ? 'emergency' : 'planned'}
        onChange={(type) => setEmergency(type === 'emergency')}
        choices={[
          {
            value: 'planned',
            label: 'Planned',
            description: isDown(source)
              ? `Not possible while ${source.name} is down.`
              : 'Requires both sites. No data is lost.',
            isDisabled: isDown(source),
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
          These VMs shut down on {source.name}, and then start on {target}.
        </Content>
      )}
      {forecasts ? (
        <Preview forecasts={forecasts} showDowntime={!isDown(source)} checkAgain={checkAgain} />
      ) : (
        <Checking />
      )}

      <BootGaps forecasts={forecasts ?? []} isConfirmed={isConfirmed} />
      {offersPartial && (
        <CheckField
          label="Skip VMs that cannot fail over"
          help="They stay stopped at both sites until another failover recovers them."
          value={allowsPartial}
          onChange={setAllowsPartial}
        />
      )}
      {unconfirmed > 0 && (
        <PowerOffField source={source} vms={unconfirmed} value={isConfirmed} onChange={setConfirmed} />
      )}
      <ReasonField value={reason} onChange={setReason} isRequired={isRisky} />
    </ActionDialog>
  );
}
