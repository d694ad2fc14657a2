import { Button, Form } from '@patternfly/react-core';
import { useState } from 'react';
import { Link } from 'react-router';
import { Equivalent } from '../../components/Equivalent';
import { ReasonField, TextField } from '../../components/fields';
import { Secondary } from '../../components/Text';
import { useDeployment } from '../../feed/context';
import { count } from '../../lib/format';
import { countOf } from '../../model/forecast';
import type { Group } from '../../model/group';
import type { Site } from '../../model/site';
import { BootGaps, PlanPreview, usePlans } from '../failover/PlanPreview';
import { Checking, PowerOffField, Preview } from '../failover/Preview';
import { useFailoverRequest, useForecasts } from '../failover/requests';

/** The preview and the one confirmation for all groups that remain at a lost site. */
export function RecoveryForm({
  lost,
  target,
  groups,
  onSubmit,
}: {
  lost: Site;
  target: string;
  groups: Group[];
  onSubmit: (start: () => Promise<string[]>) => void;
}) {
  const { paths } = useDeployment();
  const [reason, setReason] = useState('');
  const [entered, setEntered] = useState('');
  const options = { target, emergency: true };
  const { forecasts, checkAgain, isConfirmed, setConfirmed } = useForecasts(groups, options);
  const plans = usePlans(forecasts ?? [], options);
  const { vms, start, ...equivalent } = useFailoverRequest({
    ...options,
    forecasts: forecasts ?? [],
    isConfirmed,
    reason,
    allFrom: lost.name,
    plans,
  });
  if (!forecasts) return <Checking />;
  const unconfirmed = countOf(forecasts, 'NeedsConfirmation');
  const skipped = isConfirmed ? 0 : unconfirmed;
  return (
    <>
      <Preview forecasts={forecasts} showDowntime={false} checkAgain={checkAgain} />
      <PlanPreview plans={plans} isConfirmed={isConfirmed} />
      <BootGaps forecasts={forecasts} isConfirmed={isConfirmed} />
      {vms + unconfirmed > 0 && (
        <Form onSubmit={(event) => event.preventDefault()}>
          {unconfirmed > 0 && (
            <PowerOffField source={lost} vms={unconfirmed} value={isConfirmed} onChange={setConfirmed} />
          )}
          <div className="sr-columns sr-narrow">
            <ReasonField value={reason} onChange={setReason} isRequired />
            <TextField label={`Enter ${lost.name} to confirm`} value={entered} onChange={setEntered} isRequired />
          </div>
          <div className="sr-row">
            <Button
              variant="danger"
              isDisabled={!vms || !reason.trim() || entered.trim() !== lost.name}
              onClick={() => onSubmit(start)}
            >
              Recover {count(vms, 'VM')} on {target}
            </Button>
            {skipped > 0 && <span>{count(skipped, 'VM')} will not be recovered without your confirmation.</span>}
          </div>
          <Equivalent {...equivalent} />
        </Form>
      )}
      <Secondary>
        {plans.followed.length ? 'Groups without a plan start alongside' : 'All groups start at once'}, by priority. You
        can also fail over <Link to={`${paths.groups}?site=${lost.name}`}>selected groups</Link>.
      </Secondary>
    </>
  );
}
