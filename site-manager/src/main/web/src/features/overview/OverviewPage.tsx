import { Progress } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { RiskPanel } from '../../components/RiskPanel';
import { Empty } from '../../components/States';
import { Status, StatusIcon } from '../../components/Status';
import { Ago, Elapsed, Secondary, Subtle } from '../../components/Text';
import { Panel, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { number, parseTime } from '../../lib/format';
import { failoverVerdict, isOpen } from '../../model/failover';
import { isRecoverable } from '../../model/group';
import { plotted, riskOfAll } from '../../model/loss';
import { runTitle } from '../../model/plan';
import { isDown } from '../../model/site';
import type { Tone, Verdict } from '../../model/status';
import { PROTECTIONS } from '../../model/vm';
import { FindingList } from '../findings/FindingList';
import './overview.css';
import { Topology } from './Topology';

const MAX_ITEMS = 4;
const PASSED: Verdict = { tone: 'success', label: 'Passed' };
const FAILED: Verdict = { tone: 'danger', label: 'Failed' };
const PROTECTION_TONES: Record<(typeof PROTECTIONS)[number], Tone> = {
  Protected: 'success',
  'At risk': 'warning',
  Unknown: 'unknown',
  Unprotected: 'neutral',
};

function VmsPanel() {
  const { state, paths } = useDeployment();
  const parts = PROTECTIONS.map((label) => ({
    label,
    tone: PROTECTION_TONES[label],
    amount: state.vms.filter((vm) => vm.protection === label).length,
  })).filter(({ label, amount }) => amount > 0 || label !== 'Unknown');
  return (
    <Panel title="Virtual machines">
      <div className="sr-figures">
        {parts.map(({ label, tone, amount }) => (
          <Link key={label} to={`${paths.vms}?${new URLSearchParams({ protection: label })}`}>
            <div className="sr-figure sr-status">
              <StatusIcon tone={amount ? tone : 'neutral'} />
              {number(amount)}
            </div>
            <div className="sr-subtle">{label}</div>
          </Link>
        ))}
      </div>
      <div className="sr-meter" aria-hidden>
        {parts.map(
          ({ label, tone, amount }) =>
            amount > 0 && <span key={label} className={`sr-${tone}`} style={{ flexGrow: amount }} />,
        )}
      </div>
    </Panel>
  );
}

function ReadinessPanel() {
  const {
    state: { groups: all, sites },
    paths,
  } = useDeployment();
  // While a site is down, the only question is what can be recovered from it.
  const lost = sites.find(isDown);
  const groups = lost ? all.filter((group) => group.activeSite === lost.name) : all;
  const bar = (title: string, ready: number) => (
    <Progress
      size="sm"
      title={title}
      value={ready}
      max={groups.length}
      label={`${number(ready)} of ${number(groups.length)}`}
      valueText={`${ready} of ${groups.length} groups`}
      variant={ready === groups.length ? 'success' : 'warning'}
    />
  );
  return (
    <Panel title="Group readiness" actions={all.length > 0 && <Link to={paths.groups}>View groups</Link>}>
      {groups.length ? (
        <>
          {!lost && bar('Ready for a planned failover', groups.filter((group) => group.isReady).length)}{' '}
          {bar(
            lost ? `Recoverable from ${lost.name}` : 'Ready for a site loss',
            groups.filter((group) => isRecoverable(group.siteLoss)).length,
          )}
        </>
      ) : lost && all.length ? (
        <Subtle>No group is left on {lost.name}. Groups can fail over again once it has returned.</Subtle>
      ) : (
        <div>
          {' '}
          <Subtle>No VMs are protected yet.</Subtle> <Link to={paths.newGroup}>Create a protection group</Link>
        </div>
      )}
    </Panel>
  );
}

function AttentionPanel() {
  const { zone, isStale } = useDeployment().state;
  const { findings, reportedAt } = zone?.status ?? {};
  return (
    <Panel title="Needs attention">
      {isStale || !findings ? (
        <Status tone="unknown" label="No current findings" />
      ) : findings.length ? (
        <FindingList findings={findings} />
      ) : (
        <Status tone="success" label="Nothing needs attention" />
      )}
      {reportedAt && (
        <Secondary>
          Last confirmed <Elapsed from={parseTime(reportedAt)} /> ago
        </Secondary>
      )}
    </Panel>
  );
}

function ActivityPanel({
  title,
  to,
  none,
  items,
}: {
  title: string;
  to: string;
  none: string;
  items: { key: string; label: string; to: string; verdict: Verdict; time: ReactNode }[];
}) {
  return (
    <Panel
      title={title}
      actions={<Link to={to}>View all{items.length > MAX_ITEMS && ` ${number(items.length)}`}</Link>}
    >
      {items.length === 0 ? (
        <Subtle>{none}</Subtle>
      ) : (
        <ul className="sr-list">
          {items.slice(0, MAX_ITEMS).map((item) => (
            <li key={item.key}>
              <Link className="sr-wrap" to={item.to}>
                {item.label}
              </Link>
              <div className="sr-spread">
                <Status {...item.verdict} />
                <Subtle>{item.time}</Subtle>
              </div>
            </li>
          ))}
        </ul>
      )}
    </Panel>
  );
}

export function OverviewPage() {
  const { name, state, paths, history } = useDeployment();
  if (!state.zone)
    return (
      <View title="Overview">
        <Empty title={`${name} is being set up`}>Its sites appear here once a control plane runs it.</Empty>
      </View>
    );
  const running = [
    ...state.runs
      .filter((run) => run.isOpen)
      .map((run) => ({
        key: run.uid,
        label: runTitle(run),
        to: paths.run(run.name),
        verdict: run.verdict,
        time: <Elapsed from={run.requestedAt} />,
      })),
    ...state.failovers.filter(isOpen).map((one) => ({
      key: one.name,
      label: one.group,
      to: paths.failover(one.name),
      verdict: failoverVerdict(one),
      time: <Elapsed from={one.requestedAt} />,
    })),
  ];
  // A group remembers its last test even after the TestFailover is deleted.
  const tests = [
    ...state.tests
      .filter((test) => test.isOpen)
      .map((test) => ({
        key: test.key,
        label: test.group,
        to: `${paths.operations}/tests`,
        verdict: test.verdict,
        time: <Elapsed from={test.requestedAt} />,
      })),
    ...state.groups
      .filter((group) => group.lastTest || group.testedAt)
      .map((group) => ({ group, hasFailed: group.lastTest?.result === 'Failed' }))
      .sort((a, b) => Number(b.hasFailed) - Number(a.hasFailed) || (b.group.testedAt ?? 0) - (a.group.testedAt ?? 0))
      .map(({ group, hasFailed }) => ({
        key: group.id,
        label: group.id,
        to: paths.group(group.id),
        verdict: hasFailed ? FAILED : PASSED,
        time: !hasFailed && group.testedAt && <Ago at={group.testedAt} />,
      })),
  ];
  return (
    <View title="Overview">
      <div className="sr-overview">
        <div className="sr-stack">
          <div className="sr-lead">
            <Panel title="Sites" actions={<Link to={paths.sites}>View sites</Link>}>
              <Topology />
            </Panel>
          </div>
          <div className="sr-columns sr-narrow">
            <VmsPanel />
            <ReadinessPanel />
          </div>
          <RiskPanel
            current={riskOfAll(state.groups.map((group) => group.dataAtRisk))}
            history={history}
            stored={(state.zone.status?.dataAtRisk ?? []).map((one) => [Date.parse(one.at), plotted(one)])}
          />
        </div>
        <div className="sr-stack">
          <div className="sr-attention">
            <AttentionPanel />
          </div>
          <ActivityPanel
            title="Running operations"
            to={paths.operations}
            none="No failovers or recovery runs are in progress."
            items={running}
          />
          <ActivityPanel
            title="Last tests"
            to={`${paths.operations}/tests`}
            none="No test failovers have run yet."
            items={tests}
          />
        </div>
      </div>
    </View>
  );
}
