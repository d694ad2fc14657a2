import { ActionButton } from '../../components/Actions';
import { Secondary } from '../../components/Text';
import { Panel } from '../../components/View';
import { useDeployment } from '../../feed/context';
import type { Site } from '../../model/site';
import { ReportButton } from '../plans/ReportButton';
import { useSiteActions } from '../sites/actions';

export function NextSteps({ lost }: { lost: Site }) {
  const { state } = useDeployment();
  const actions = useSiteActions();
  const run = state.runs.find(
    (one) =>
      one.spec.type === 'emergency' &&
      !(one.spec.plan && one.spec.groups) &&
      one.status.targetCluster !== lost.name &&
      Date.parse(one.status.finishedAt ?? '') >= (lost.since ?? 0),
  );
  return (
    <Panel title="Next steps">
      <ul className="sr-list">
        <li className="sr-spread">
          <div>
            If {lost.name} can be repaired, power it on{lost.role === 'primary' && ' and fail back'}.
            <Secondary>Until it has resynced, the VMs have only one copy of their data.</Secondary>
          </div>
          {lost.role === 'primary' && <ActionButton action={{ ...actions.failOverTo(lost), label: 'Fail back' }} />}
        </li>
        <li className="sr-spread">
          <div>
            If it will never return, replace it with a new cluster.
            <Secondary>The old cluster cannot rejoin afterwards.</Secondary>
          </div>
          <ActionButton action={actions.replace(lost)} />
        </li>
        {run && (
          <li className="sr-spread">
            <div>
              Keep the report for your records.
              <Secondary>It lists the confirmations, the data loss and the recovery time.</Secondary>
            </div>
            <ReportButton run={run} />
          </li>
        )}
      </ul>
    </Panel>
  );
}
