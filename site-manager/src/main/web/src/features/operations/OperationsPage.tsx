import { Button, ExpandableSection } from '@patternfly/react-core';
import { useState } from 'react';
import { Link } from 'react-router';
import { Conditions } from '../../components/Conditions';
import { Empty } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Elapsed, GroupLink, Message, Secondary, User } from '../../components/Text';
import { Panel, RouteTabs, View } from '../../components/View';
import { useDeployment, useNow } from '../../feed/context';
import { count } from '../../lib/format';
import { type Failover, failoverTitle, failoverVerdict, isOpen } from '../../model/failover';
import { runTitle } from '../../model/plan';
import { SEVERITY } from '../../model/status';
import { RunsTable } from '../plans/RunsTable';
import { CancelButton, FailoverSteps, vmVerdict } from './FailoverProgress';
import { HistoryTable } from './HistoryTable';
import { ManualCommands } from './ManualCommands';
import { TestsTable } from './TestsTable';

const MAX_EXPANDED = 10;
const MAX_VMS = 12;
const MAX_RESULTS = 3;
const RECENT_MS = 5 * 60_000;

function RunningFailover({ failover }: { failover: Failover }) {
  const { paths } = useDeployment();
  return (
    <Panel title={<GroupLink id={failover.group} />} actions={<CancelButton failover={failover} />}>
      <div>
        <Status {...failoverVerdict(failover)} />
        <Secondary>
          {failover.type === 'Repair' ? 'Repair that keeps the data of' : `${failover.type} failover to`} {failover.to}{' '}
          · running for <Elapsed from={failover.requestedAt} /> · requested by <User name={failover.requester} /> ·{' '}
          <Link to={paths.failover(failover.name)}>Details</Link>
        </Secondary>
      </div>
      <FailoverSteps failover={failover} />
      {failover.message && <Message text={failover.message} />}
      <div className="sr-columns sr-narrow">
        {failover.vms.slice(0, MAX_VMS).map((vm) => {
          const { tone, label } = vmVerdict(vm, failover);
          return <Status key={vm.name} tone={tone} label={`${vm.name}: ${label}`} detail={vm.reason} />;
        })}
        {failover.vms.length > MAX_VMS && (
          <Link to={paths.failover(failover.name)}>All {count(failover.vms.length, 'VM')}</Link>
        )}
      </div>
      <ExpandableSection toggleText="Safety checks">
        <Conditions ofOperation conditions={failover.conditions} />
      </ExpandableSection>
    </Panel>
  );
}

/** The results of the last minutes, so that a failover does not vanish when it ends. */
function JustFinished() {
  const { state, paths } = useDeployment();
  const now = useNow(30_000);
  return state.failovers
    .filter((one) => (one.finishedAt ?? 0) > now - RECENT_MS)
    .sort((a, b) => SEVERITY[failoverVerdict(a).tone] - SEVERITY[failoverVerdict(b).tone])
    .slice(0, MAX_RESULTS)
    .map((one) => (
      <Notice
        key={one.name}
        tone={failoverVerdict(one).tone}
        title={`${failoverTitle(one)}: ${failoverVerdict(one).label}`}
        isLiveRegion
      >
        <Message text={one.message} /> <Link to={paths.failover(one.name)}>View details</Link>
      </Notice>
    ));
}

function Running() {
  const { state, paths } = useDeployment();
  const [showAll, setShowAll] = useState(false);
  const failovers = state.failovers.filter(isOpen).reverse();
  const runs = state.runs.filter((run) => run.isOpen);
  if (!failovers.length && !runs.length)
    return (
      <Empty isSmall title="No failovers are running">
        Running failovers and recovery runs appear here, step by step.
      </Empty>
    );
  return (
    <>
      <ManualCommands />
      {runs.map((run) => (
        <Panel
          key={run.uid}
          title={<Link to={paths.run(run.name)}>{runTitle(run)}</Link>}
          actions={<Status {...run.verdict} />}
        >
          {run.status.message && <Message text={run.status.message} />}
        </Panel>
      ))}
      {(showAll ? failovers : failovers.slice(0, MAX_EXPANDED)).map((failover) => (
        <RunningFailover key={failover.name} failover={failover} />
      ))}
      {!showAll && failovers.length > MAX_EXPANDED && (
        <div>
          <Button variant="secondary" onClick={() => setShowAll(true)}>
            Show all {count(failovers.length, 'running failover')}
          </Button>
        </div>
      )}
    </>
  );
}

export function OperationsPage() {
  const { name, state, paths } = useDeployment();
  const history = <HistoryTable failovers={state.failovers.filter((failover) => !isOpen(failover))} />;
  return (
    <View title="Operations" description={`Failovers, recovery runs and tests of ${name}.`}>
      <RouteTabs
        base={paths.operations}
        tabs={[
          {
            path: 'failovers',
            title: 'Failovers',
            content: (
              <>
                <div className="sr-stack sr-no-print">
                  <JustFinished />
                  <Running />
                </div>
                <Panel title="History">{history}</Panel>
              </>
            ),
          },
          { path: 'runs', title: 'Recovery runs', content: <RunsTable runs={state.runs} /> },
          { path: 'tests', title: 'Tests', content: <TestsTable tests={state.tests} /> },
        ]}
      />
    </View>
  );
}
