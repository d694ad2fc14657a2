import { ActionButton } from '../../components/Actions';
import { Secondary } from '../../components/Text';
import { Panel } from '../../components/View';

import type { Site } from '../../model/site';
import { ReportButton } from '../plans/ReportButton';
import { useSiteActions } from '../sites/actions';
import { InPart, type Part } from './parts';

export function NextSteps({ lost, parts }: { lost: Site; parts: Part[] }) {
  const actions = useSiteActions();
  const reports = parts.flatMap((part) =>
    part.state.runs
      .filter(
        (one) =>
          one.spec.type === 'emergency' &&
          !(one.spec.plan && one.spec.groups) &&
          one.status.targetCluster !== part.source.name &&
          Date.parse(one.status.finishedAt ?? '') >= (part.source.since ?? 0),
      )
      .slice(0, 1)
      .map((run) => ({ part, run })),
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
        {reports.map(({ part, run }) => (
          <li key={part.name} className="sr-spread">
            {' '}
            <div>
              {' '}
              Keep the report of {part.name} for your records.
              <Secondary>It lists the confirmations, the data loss and the recovery time.</Secondary>
            </div>
            <InPart part={part}>
              <ReportButton run={run} />
            </InPart>{' '}
          </li>
        ))}
      </ul>
    </Panel>
  );
}
