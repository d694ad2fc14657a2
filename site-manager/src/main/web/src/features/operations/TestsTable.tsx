import { Content } from '@patternfly/react-core';
import { Link } from 'react-router';
import { objects, pathOf, request } from '../../api/client';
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

/** Deleting a test would delete its report too, so a finished one only has its retention ended. */
const END_RETENTION = { retentionTime: '0h' };

export function CleanUpButton({ test }: { test: TestFailover }) {
  const { name } = useDeployment();
  const { open } = useDialog();
  const denial = useDenial()('clear');
  const namespace = `dr-${name}`;
  const dialog = (
    <ActionDialog
      title={`Clean up the test of ${test.group}?`}
      submitLabel="Clean up"
      isDanger
      command={
        test.isOpen
          ? command('kubectl delete testfailover', [test.name], { namespace })
          : command('kubectl patch testfailover', [test.name], {
              namespace,
              type: 'merge',
              patch: JSON.stringify({ spec: END_RETENTION }),
            })
      }
      submit={() =>
        test.isOpen
          ? request('DELETE', pathOf(name, 'tests', test.name))
          : objects.patch(name, 'TestFailover', test.name, END_RETENTION)
      }
    >
      <Content component="p">
        {test.isOpen
          ? 'This deletes the test VMs, their disks and the record of the test.'
          : 'This deletes the test VMs and their disks. The report is kept.'}{' '}
        Production is not affected.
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
            test.hasCopies ? (
              <>
                <CleanUpButton test={test} />
                {test.status.cluster && (
                  <Secondary>
                    In namespace {test.testNamespace} on {test.status.cluster}
                  </Secondary>
                )}
              </>
            ) : test.status.removedAt ? (
              <Subtle>Removed</Subtle>
            ) : (
              NONE
            ),
        },
        {
          title: 'Report',
          cell: (test) => (
            <Link to={paths.test(test.key)} aria-label={`View the test ${test.name}`}>
              View
            </Link>
          ),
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
