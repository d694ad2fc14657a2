import { ActionButton } from '../../components/Actions';
import { StatusIcon } from '../../components/Status';
import { Elapsed, Message, Secondary } from '../../components/Text';
import { parseTime } from '../../lib/format';
import { type Finding, findingVerdict, subjectId } from '../../model/finding';
import { useFindingAction } from './actions';

/** The details of these say in plain words what comes next. */
const SELF_EXPLAINING = ['HostLost', 'ReplicaNodeDrained', 'ReplicaNodeLost', 'OutOfService', 'SiteDown', 'Returning'];

/** The details may use the terms of DRBD and the API, so they open on request. */
function textOf({ message, details, action, about }: Finding): string {
  const commands =
    action?.type === 'Unfreeze'
      ? ['Run pgctl unfreeze.']
      : action?.type === 'ReplaceNode'
        ? [`If it will never return, run: pgctl node replace ${about?.name}`]
        : action?.type === 'Restore'
          ? [`To start from the snapshot, run: pgctl restore ${action.name} -n ${about?.namespace} --at latest`]
          : (action?.commands ?? []).map(({ node, command }) => (node ? `On ${node}: ${command}` : command));
  return [message, ...details, ...commands].join('\n');
}

export function FindingList({ findings }: { findings: Finding[] }) {
  const actionOf = useFindingAction();
  return (
    <ul className="sr-list" aria-label="Findings">
      {findings.map((finding) => {
        const { reason, severity, about, since } = finding;
        const action = actionOf(finding);
        return (
          <li
            key={`${reason}/${about ? subjectId(about) : ''}`}
            className="sr-finding"
            data-reason={reason}
            data-severity={severity}
          >
            <StatusIcon tone={findingVerdict(finding).tone} />
            <div>
              <span className="pf-v6-screen-reader">{severity}: </span>
              <Message
                text={textOf(finding)}
                isExpanded={SELF_EXPLAINING.includes(reason) && (severity !== 'Critical' || reason === 'HostLost')}
              />
              {(action || severity === 'Critical') && (
                <div className="sr-row">
                  {action && (
                    <ActionButton
                      size="sm"
                      variant={
                        finding.action && finding.action.type !== 'Explain' && severity === 'Critical'
                          ? finding.action.type === 'RecoverNode'
                            ? 'danger'
                            : 'secondary'
                          : 'link'
                      }
                      action={action}
                    />
                  )}
                  {severity === 'Critical' && (
                    <Secondary>
                      For <Elapsed from={parseTime(since)} />
                    </Secondary>
                  )}
                </div>
              )}
            </div>
          </li>
        );
      })}
    </ul>
  );
}
