import { Content } from '@patternfly/react-core';
import { Link } from 'react-router';
import { pathOf, request } from '../../api/client';
import { ActionDialog } from '../../components/ActionDialog';
import { ActionButton } from '../../components/Actions';
import { DataTable } from '../../components/DataTable';
import { useDialog } from '../../components/dialogs';
import { Empty } from '../../components/States';
import { Status } from '../../components/Status';
import { GroupLink, Message, NONE, Secondary, Subtle, Time, User } from '../../components/Text';
import { useDenial, useDeployment } from '../../feed/context';
import { duration } from '../../lib/format';
import { command } from '../../lib/shell';
import type { TestFailover } from '../../model/test-failover';

function CleanUpButton({ test }: { test: TestFailover }) {
  const { name } = useDeployment();
  const { open } = useDialog();
  const denial = useDenial()('clear');
  const dialog = (
    <ActionDialog
      title={`Clean up the test of ${test.group}?`}
      submitLabel="Clean up"
      isDanger
      command={command('kubectl delete testfailover', [test.name], { namespace: `dr-${name}` })}
      submit={() => request('DELETE', pathOf(name, 'tests', test.name))}
    >
      <Content component="p">
        This deletes the test VMs, their disks and the record of the test. Production is not affected.
      </Content>
    </ActionDialog>
  );
  return (
    <ActionButton
      variant="link"
      action={{
        label: test.isOpen ? 'Stop test' : 'Clean up',
        run: () => open(dialog),
        unavailable: test.onQuorum ? denial : 'This test was requested at a site. Delete it there.',
      }}
    />
  );
}

export function TestsTable({ tests }: { tests: TestFailover[] }) {
  const { paths } = useDeployment();
  return (
    <DataTable
      label="tests"
      rows={tests}
      rowKey={(test) => test.key}
      searchText={(test) => `${test.name} ${test.group}`}
      columns={[
        {
          title: 'Requested',
          sort: (test) => test.requestedAt,
          cell: (test) => (
            <>
              <Time at={test.requestedAt} />
              <Secondary>
                <User name={test.status.orderedBy} />
              </Secondary>
            </>
          ),
        },
        { title: 'Group', sort: (test) => test.group, cell: (test) => <GroupLink id={test.group} /> },
        {
          title: 'Result',
          width: 40,
          sort: (test) => test.verdict.label,
          cell: ({ verdict, status }) => (
            <>
              <Status {...verdict} />
              {status.message && (
                <Secondary>
                  <Message text={status.message} />
                </Secondary>
              )}
            </>
          ),
        },
        {
          title: 'Recovery time',
          cell: ({ status: { report } }) =>
            report?.recoverySeconds === undefined ? NONE : duration(report.recoverySeconds),
        },
        {
          title: 'Test VMs',
          cell: (test) =>
            test.hasCopies ? <CleanUpButton test={test} /> : test.status.removedAt ? <Subtle>Removed</Subtle> : NONE,
        },
      ]}
      empty={
        <Empty title="No test failovers" action={<Link to={paths.groups}>Choose a group to test</Link>}>
          A test starts copies of a group at the standby site while production keeps running.
        </Empty>
      }
    />
  );
}
