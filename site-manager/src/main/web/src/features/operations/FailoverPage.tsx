import { useParams } from 'react-router';
import { Conditions } from '../../components/Conditions';
import { SimpleTable } from '../../components/SimpleTable';
import { Notice, Status } from '../../components/Status';
import { Elapsed, Facts, GroupLink, Message, NONE, Time, User } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { bytes, duration } from '../../lib/format';
import { failoverTitle, failoverVerdict } from '../../model/failover';
import { lossText } from '../../model/loss';
import { CancelButton, FailoverSteps, vmVerdict } from './FailoverProgress';
import { ManualCommands } from './ManualCommands';

export function FailoverPage() {
  const { state, paths } = useDeployment();
  const { failover: name = '' } = useParams();
  const failover = [...state.failovers, ...state.dryRuns].find((one) => one.name === name);
  if (!failover) return <NotFound title={name} parent={['Operations', paths.operations]} />;
  const verdict = failover.dryRun ? { tone: 'info' as const, label: 'Dry run' } : failoverVerdict(failover);
  return (
    <View
      title={failoverTitle(failover)}
      description={name}
      parents={[['Operations', paths.operations]]}
      status={<Status {...verdict} />}
      actions={<CancelButton failover={failover} />}
    >
      {failover.message && (
        <Notice tone={verdict.tone} title={verdict.label}>
          <Message text={failover.message} isExpanded />
        </Notice>
      )}
      {failover.loss?.diskMismatches && (
        <Notice tone="warning" title="Disks may be from different times">
          <Message text={failover.loss.diskMismatches.map((vm) => vm.message).join('\n')} isExpanded />
        </Notice>
      )}
      {failover.loss?.caveats && (
        <Notice tone="warning" title="Other writes may be missing">
          <Message text={failover.loss.caveats.map((vm) => vm.message).join('\n')} isExpanded />
        </Notice>
      )}
      <ManualCommands failovers={[failover]} />
      <Panel title="Details">
        <FailoverSteps failover={failover} />
        <Facts
          columns
          items={{
            Group: <GroupLink id={failover.group} />,
            Type: failover.type,
            Direction: failover.from ? `${failover.from} → ${failover.to}` : failover.to,
            Requested: <Time at={failover.requestedAt} />,
            'Requested by': <User name={failover.requester} />,
            Duration: <Elapsed from={failover.startedAt} to={failover.finishedAt} />,
            'Data loss': failover.loss && lossText(failover),
            'Data discarded': failover.discardedBytes !== undefined && bytes(failover.discardedBytes),
            Reason: failover.reason ? <bdi>{failover.reason}</bdi> : undefined,
          }}
        />
      </Panel>
      {failover.vms.length > 0 && (
        <Panel title="Virtual machines">
          <SimpleTable
            label="Virtual machines"
            rows={failover.vms}
            columns={[
              { title: 'Name', width: 25, cell: (vm) => vm.name },
              { title: 'Status', width: 25, cell: (vm) => <Status {...vmVerdict(vm, failover)} /> },
              { title: 'Duration', width: 10, cell: (vm) => (vm.seconds === undefined ? NONE : duration(vm.seconds)) },
              { title: 'Details', cell: (vm) => (vm.reason ? <Message text={vm.reason} /> : NONE) },
            ]}
          />
        </Panel>
      )}
      <Panel title="Safety checks">
        <Conditions ofOperation conditions={failover.conditions} />
      </Panel>
    </View>
  );
}
