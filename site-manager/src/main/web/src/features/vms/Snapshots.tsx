import { Code } from '../../components/Code';
import { SimpleTable } from '../../components/SimpleTable';
import { Subtle, Time } from '../../components/Text';
import { Panel } from '../../components/View';
import { parseTime, timestamp } from '../../lib/format';
import type { Vm } from '../../model/vm';

/** A restore needs access to LINSTOR, which the console does not have, so it only shows the command. */
export function Snapshots({ vm, times, isScheduled }: { vm: Vm; times: string[]; isScheduled: boolean }) {
  const command = (options: string) => `pgctl restore ${vm.name} -n ${vm.namespace} ${options}`;
  return (
    <Panel title="Snapshots">
      {times.length > 0 ? (
        <SimpleTable
          label="Snapshots"
          rows={times}
          columns={[
            { title: 'Taken', cell: (time) => <Time at={parseTime(time)} /> },
            {
              title: 'To restore it',
              cell: (time) => (
                <Code label={`the command for ${timestamp(Date.parse(time))}`} text={command(`--at ${time}`)} />
              ),
            },
          ]}
        />
      ) : (
        <p>
          {isScheduled
            ? 'No scheduled snapshot has succeeded yet.'
            : 'Its group has no snapshot schedule. Edit the group to add one.'}
        </p>
      )}
      <Subtle>
        To list all snapshots, including older and manual ones, run <code>{command('--list')}</code>
      </Subtle>
    </Panel>
  );
}
