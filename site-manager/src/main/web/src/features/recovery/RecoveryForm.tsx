import { Button, Form } from '@patternfly/react-core';
import { type Ref, useCallback, useEffect, useImperativeHandle, useRef, useState } from 'react';
import { useDeploymentSettings } from '../../api/queries';
import { Equivalent } from '../../components/Equivalent';
import { CheckField, ReasonField } from '../../components/fields';
import { Notice } from '../../components/Status';
import { useDenial } from '../../feed/context';
import { count } from '../../lib/format';
import { countOf, type Forecast, wouldStart } from '../../model/forecast';
import type { Site } from '../../model/site';
import { planEstimates } from '../../model/site-recovery';
import { BootGaps, PlanPreview, usePlans } from '../failover/PlanPreview';
import { Checking, PowerOffField, Preview } from '../failover/Preview';
import { useFailoverRequest, useForecasts } from '../failover/requests';
import { InPart, type Part } from './parts';

interface Controls {
  start: () => Promise<string[]>;
  checkAgain: () => void;
}

/** The dry runs and the request of one deployment. The form shows the results of all, and starts all. */
function DeploymentRequest({
  part,
  emergency,
  isConfirmed,
  reason,
  onResult,
  ref,
}: {
  part: Part;
  emergency: boolean;
  isConfirmed: boolean;
  reason: string;
  onResult: (deployment: string, forecasts?: Forecast[]) => void;
  ref: Ref<Controls>;
}) {
  const { name } = part;
  const isChecked = !useDeploymentSettings(name).isPending;
  const denial = useDenial()('order');
  const options = { target: part.target.name, emergency };
  const { forecasts, checkAgain } = useForecasts(denial ? [] : part.remaining, options);
  const plans = usePlans(forecasts ?? [], options);
  const { vms, start, ...equivalent } = useFailoverRequest({
    ...options,
    forecasts: forecasts ?? [],
    isConfirmed,
    reason,
    allFrom: part.source.name,
    plans,
  });
  useImperativeHandle(ref, () => ({ start, checkAgain }));
  // As text, so that only a change of an estimate counts as a new result.
  const estimates = JSON.stringify(Object.entries(planEstimates(plans.followed)));
  useEffect(() => {
    const ofPlans = new Map<string, string | null>(JSON.parse(estimates));
    onResult(
      name,
      isChecked
        ? forecasts?.map((one) =>
            ofPlans.has(one.group.id) ? { ...one, estimate: ofPlans.get(one.group.id) ?? undefined } : one,
          )
        : undefined,
    );
  }, [onResult, name, isChecked, forecasts, estimates]);

  if (denial)
    return (
      isChecked && (
        <Notice
          tone="warning"
          title={`${count(part.remaining.length, 'group')} of ${name} ${part.remaining.length === 1 ? 'is' : 'are'} not included`}
        >
          {denial}
        </Notice>
      )
    );
  return (
    forecasts && (
      <>
        <PlanPreview plans={plans} isConfirmed={isConfirmed} />
        <BootGaps forecasts={forecasts} isConfirmed={isConfirmed} />
        {vms > 0 && <Equivalent {...equivalent} subject={name} />}
      </>
    )
  );
}

/** One preview, one confirmation and one button for the groups that remain at a site, in all deployments. */
export function RecoveryForm({
  source,
  parts,
  emergency,
  label,
  onSubmit,
}: {
  source: Site;
  parts: Part[];
  emergency: boolean;
  label: (vms: string) => string;
  onSubmit: (start: () => Promise<string[]>) => void;
}) {
  const [reason, setReason] = useState('');
  const [excluded, setExcluded] = useState<string[]>([]);
  const [results, setResults] = useState<ReadonlyMap<string, Forecast[] | undefined>>(new Map());
  const onResult = useCallback(
    (name: string, forecasts?: Forecast[]) => setResults((all) => new Map(all).set(name, forecasts)),
    [],
  );
  // A confirmation applies only to the results that the user saw.
  const [confirmedFor, setConfirmedFor] = useState<typeof results>();
  const isConfirmed = confirmedFor === results;
  const controls = useRef(new Map<string, Controls | null>());

  const included = parts.filter((part) => !excluded.includes(part.name));
  const forecasts = included.flatMap((part) => results.get(part.name) ?? []);
  const unconfirmed = countOf(forecasts, 'NeedsConfirmation');
  const vms = countOf(forecasts, 'Ready') + (isConfirmed ? unconfirmed : 0);
  const submit = () => {
    const starts = included
      .filter((part) => results.get(part.name)?.some((one) => wouldStart(one, isConfirmed)))
      .flatMap((part) => controls.current.get(part.name)?.start ?? []);
    // One deployment's error must not hide another's.
    onSubmit(async () =>
      (await Promise.all(starts.map((start) => start().catch((error: Error) => [error.message])))).flat(),
    );
  };

  return (
    <>
      {included.some((part) => !results.get(part.name)) ? (
        <Checking />
      ) : (
        forecasts.length > 0 && (
          <Preview
            forecasts={forecasts}
            showDowntime={!emergency}
            checkAgain={() => controls.current.forEach((one) => one?.checkAgain())}
          >
            {vms + unconfirmed > 0 && (
              <Form onSubmit={(event) => event.preventDefault()}>
                <div className="sr-columns sr-narrow">
                  {unconfirmed > 0 && (
                    <PowerOffField
                      source={source}
                      vms={unconfirmed}
                      value={isConfirmed}
                      onChange={(value) => setConfirmedFor(value ? results : undefined)}
                    />
                  )}
                  <ReasonField value={reason} onChange={setReason} isRequired={emergency} />
                </div>
                <div className="sr-row">
                  <Button
                    variant={emergency ? 'danger' : 'primary'}
                    isDisabled={!vms || (emergency && !reason.trim())}
                    onClick={submit}
                  >
                    {label(count(vms, 'VM'))}
                  </Button>
                  {!isConfirmed && unconfirmed > 0 && (
                    <span>{count(unconfirmed, 'VM')} will not be recovered without your confirmation.</span>
                  )}
                </div>
              </Form>
            )}
          </Preview>
        )
      )}
      {parts.length > 1 && (
        <div className="sr-row">
          {parts.map(({ name }) => (
            <CheckField
              key={name}
              label={`Include deployment ${name}`}
              value={!excluded.includes(name)}
              onChange={(value) => setExcluded(value ? excluded.filter((one) => one !== name) : [...excluded, name])}
            />
          ))}
        </div>
      )}
      {included.map((part) => (
        <InPart key={part.name} part={part}>
          <DeploymentRequest
            part={part}
            emergency={emergency}
            isConfirmed={isConfirmed}
            reason={reason}
            onResult={onResult}
            ref={(one) => void controls.current.set(part.name, one)}
          />
        </InPart>
      ))}
    </>
  );
}
