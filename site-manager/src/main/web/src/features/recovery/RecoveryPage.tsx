import { Button } from '@patternfly/react-core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useParams } from 'react-router';
import { ActionButton } from '../../components/Actions';
import { Empty, Loading } from '../../components/States';
import { ErrorNotice, Notice } from '../../components/Status';
import { Elapsed, Message } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { count, someOf, sum } from '../../lib/format';
import { isDown, otherSite, type Site, SITE_STATUS, siteNamed } from '../../model/site';
import { startAll } from '../failover/requests';
import { ManualCommands } from '../operations/ManualCommands';
import { Decisions } from '../plans/Decisions';
import { useSiteActions } from '../sites/actions';
import { NextSteps } from './NextSteps';
import { InPart, useParts } from './parts';
import { RecoveryForm } from './RecoveryForm';
import { RecoveryProgress } from './RecoveryProgress';

const wordsFor = (target: Site, emergency: boolean) =>
  emergency
    ? { verb: 'Recover', done: 'recovered', place: `on ${target.name}` }
    : target.role === 'primary'
      ? { verb: 'Fail back', done: 'failed back', place: `to ${target.name}` }
      : { verb: 'Fail over', done: 'failed over', place: `to ${target.name}` };

/** Moves the groups of all deployments off a site. What waits for the user comes first. */
function SiteMove({ source, target, emergency }: { source: Site; target: Site; emergency: boolean }) {
  const { parts, isLoading, unknown, isListComplete } = useParts(source, emergency);
  const submission = useMutation({ mutationFn: startAll });
  const [checksEarly, setChecksEarly] = useState(false);
  const { verb, done, place } = wordsFor(target, emergency);
  const isRunning = submission.isPending || parts.some((part) => part.isRunning);
  const hasStarted = isRunning || parts.some((part) => part.recoveries.some(({ failover }) => failover));
  const waiting = parts.filter((part) => part.remaining.length > 0);
  const unprotected = parts.flatMap((part) =>
    part.state.vms.filter((vm) => emergency && !vm.group && vm.site === part.source.name).map((vm) => vm.id),
  );
  if (isLoading && !hasStarted) return <Loading label="Loading the deployments" />;

  return (
    <div className="sr-stack sr-recovery">
      {parts.map((part) => (
        <InPart key={part.name} part={part}>
          {part.runs.map((run) => (
            <Decisions key={run.name} run={run} />
          ))}
          <ManualCommands />
        </InPart>
      ))}
      <ErrorNotice title="The request failed" error={submission.error} />
      {!isLoading && (unknown.length > 0 || !isListComplete) && (
        <Notice
          tone="warning"
          title={`This page does not cover ${unknown.length ? someOf(unknown) : 'every deployment'}`}
        >
          More VMs may be on {source.name}. To see all, run <code>pgctl status</code>.
        </Notice>
      )}
      {target.status !== 'Healthy' && (
        <Notice tone="warning" title={`${target.name}: ${SITE_STATUS[target.status].label}`}>
          {SITE_STATUS[target.status].detail}
        </Notice>
      )}
      {waiting.length > 0 && !submission.isPending && (
        <Panel title={hasStarted ? 'Remaining VMs' : `${verb} the protected VMs ${place}`}>
          {isRunning && !checksEarly ? (
            <div>
              <Button variant="secondary" onClick={() => setChecksEarly(true)}>
                Check{' '}
                {count(
                  sum(waiting, (part) => part.remaining.length),
                  'remaining group',
                )}
              </Button>
            </div>
          ) : (
            <RecoveryForm
              source={source}
              parts={waiting}
              emergency={emergency}
              label={(vms) => `${verb} ${vms} ${place}`}
              onSubmit={(start) => {
                setChecksEarly(false);
                submission.mutate(start);
              }}
            />
          )}
        </Panel>
      )}
      {hasStarted && <RecoveryProgress parts={parts} done={`${done} ${place}`} />}
      {!emergency && !hasStarted && !waiting.length && <Empty title={`No groups are active on ${source.name}`} />}
      {unprotected.length > 0 && (
        <Notice tone="warning" title={`${count(unprotected.length, 'unprotected VM')} cannot be recovered`}>
          In no protection group: {someOf(unprotected)}.
        </Notice>
      )}
      {emergency && !isRunning && (hasStarted || !waiting.length) && <NextSteps lost={source} parts={parts} />}
    </div>
  );
}

function SiteMovePage({ emergency }: { emergency: boolean }) {
  const { state, paths } = useDeployment();
  const actions = useSiteActions();
  const { site = '' } = useParams();
  const [source, target] = [siteNamed(state.sites, site), otherSite(state.sites, site)];
  if (!source || !target) return <NotFound title={site} parent={['Sites', paths.sites]} />;
  return (
    <View
      title={
        emergency
          ? `Recover from the loss of ${site}`
          : `${wordsFor(target, false).verb} from ${site} to ${target.name}`
      }
      parents={[['Sites', paths.sites]]}
      description={
        emergency &&
        isDown(source) && (
          <>
            It has been down for <Elapsed from={source.since} />.{' '}
            <Message text={['', ...source.healthChecks].join('\n')} />
          </>
        )
      }
    >
      {isDown(source) === emergency ? (
        <SiteMove key={site} source={source} target={target} emergency={emergency} />
      ) : emergency ? (
        <Empty
          title={`${site} is not down`}
          action={source.role === 'primary' && <ActionButton variant="primary" action={actions.failOverTo(source)} />}
        >
          Its status is “{SITE_STATUS[source.status].label}”. If groups were recovered from it, resolve any split brain,
          and fail them back once they are ready.
        </Empty>
      ) : (
        <Empty title={`${site} is down`} action={<Link to={paths.recover(site)}>Recover its VMs</Link>}>
          A planned failover requires both sites.
        </Empty>
      )}
    </View>
  );
}

export const RecoveryPage = () => <SiteMovePage emergency />;

/** A failback, or the planned evacuation of the primary site. */
export const EvacuationPage = () => <SiteMovePage emergency={false} />;
