import { useParams } from 'react-router';
import { pathOf } from '../../api/client';
import { Empty } from '../../components/States';
import { NotFound, View } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { runScope, runType } from '../plans/RunsTable';
import { DownloadButton, Report } from './Report';

export function RunReportPage() {
  const { name: deployment, state, paths } = useDeployment();
  const { run: name = '' } = useParams();
  const run = state.runs.find((one) => one.name === name);
  const runs: [string, string] = ['Recovery runs', `${paths.operations}/runs`];
  if (!run) return <NotFound title={name} parent={runs} />;
  const path = pathOf(deployment, 'runs', name, 'report');
  return (
    <View
      title="Report"
      description={`${runScope(run)} · ${runType(run)} run`}
      parents={[runs, [name, paths.run(name)]]}
      actions={
        !run.isOpen && (
          <>
            <DownloadButton path={path} />
            <DownloadButton path={`${path}?format=json`} label="Download JSON" />
          </>
        )
      }
    >
      {run.isOpen ? (
        <Empty title="The run has not finished">Its report appears here when it has.</Empty>
      ) : (
        <Report path={path} revision={[run.uid, run.status.measuredLosses?.length]} />
      )}
    </View>
  );
}
