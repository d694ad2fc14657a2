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
  const { state, paths } = useDeployment();
  const [reason, setReason] = useState('');
  const [entered, setEntered] = useState('');
  const options = { target, emergency: true };
  const { forecasts, checkAgain, isConfirmed, setConfirmed } = useForecasts(groups, options);
  const { vms, start, ...equivalent } = useFailoverRequest({
    ...options,
    forecasts: forecasts ?? [],
    isConfirmed,
    reason,
    allFrom: lost.name,
  });
  if (!forecasts) return <Checking />;
  const unconfirmed = countOf(forecasts, 'NeedsConfirmation');
  const skipped = isConfirmed ? 0 : unconfirmed;
  return (
    <>
      <Preview forecasts={forecasts} showDowntime={false} checkAgain={checkAgain} />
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
        All groups start at once, by priority. You can also fail over{' '}
        <Link to={`${paths.groups}?site=${lost.name}`}>selected groups</Link>
        {state.plans.length > 0 && (
          <>
            , or run a <Link to={paths.plans}>recovery plan</Link> to start them in stages
          </>
        )}
        .
      </Secondary>
    </>
  );
}
