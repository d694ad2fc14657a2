import { useParams } from 'react-router';
import { pathOf } from '../../api/client';
import { SimpleTable } from '../../components/SimpleTable';
import { Notice, Status } from '../../components/Status';
import { Message, NONE } from '../../components/Text';
import { NotFound, Panel, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { type TestFailover, testVmVerdict } from '../../model/test-failover';
import { CleanUpButton } from '../operations/TestsTable';
import { DownloadButton, Report } from './Report';

function Progress({ test: { verdict, status } }: { test: TestFailover }) {
  return (
    <>
      <Notice tone={verdict.tone} title={verdict.label}>
        {status.message && <Message text={status.message} />}
      </Notice>
      {status.virtualMachines && (
        <Panel title="Virtual machines">
          <SimpleTable
            label="Virtual machines"
            rows={status.virtualMachines}
            rowKey={(vm) => vm.name}
            columns={[
              { title: 'VM', cell: (vm) => vm.name },
              { title: 'Status', cell: (vm) => <Status {...testVmVerdict(vm.state)} /> },
              { title: 'Notes', cell: (vm) => (vm.message ? <Message text={vm.message} /> : NONE) },
            ]}
          />
        </Panel>
      )}
    </>
  );
}

/** The progress of a test failover, and then its report. */
export function TestPage() {
  const { name: deployment, state, paths } = useDeployment();
  const { cluster = '', namespace = '', test: name = '' } = useParams();
  const test = state.tests.find((one) => one.key === `${cluster}/${namespace}/${name}`);
  const tests: [string, string] = ['Tests', `${paths.operations}/tests`];
  if (!test) return <NotFound title={name} parent={tests} />;
  const path = pathOf(deployment, 'tests', cluster, namespace, name, 'report');
  return (
    <View
      title={`Test of ${test.group}`}
      parents={[tests]}
      status={<Status {...test.verdict} />}
      actions={
        <>
          {test.hasCopies && <CleanUpButton test={test} />}
          {!test.isOpen && <DownloadButton path={path} />}
        </>
      }
    >
      {test.isOpen ? (
        <Progress test={test} />
      ) : (
        <Report path={path} revision={[test.status.phase, test.status.removedAt]} />
      )}
    </View>
  );
}
