import type { ReactNode } from 'react';
import { Stages } from '../../components/Stages';
import { Notice } from '../../components/Status';
import { Secondary } from '../../components/Text';
import { someOf } from '../../lib/format';
import { bootStages, deadlocked, type Member } from './details';

export function BootOrder({
  members,
  render = (member) => member.name,
}: {
  members: Member[];
  render?: (member: Member) => ReactNode;
}) {
  const stuck = deadlocked(members);
  return (
    <>
      {stuck.length > 0 && (
        <Notice tone="danger" title="This boot order is impossible">
          Check {someOf(stuck)}. VMs must not depend on each other, or on a VM in a later boot group.
        </Notice>
      )}
      <Stages
        label="Boot order"
        stages={bootStages(members).map((stage, index) => ({
          title: `Stage ${index + 1}`,
          items: stage.map((member) => (
            <>
              {render(member)}
              {!!member.dependsOn?.length && <Secondary>after {someOf(member.dependsOn, 3)}</Secondary>}
            </>
          )),
        }))}
      />
    </>
  );
}
