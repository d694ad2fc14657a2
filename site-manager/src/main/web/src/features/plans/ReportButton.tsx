import { Button } from '@patternfly/react-core';
import { pathOf } from '../../api/client';
import { DownloadIcon } from '../../components/icons';
import { useDeployment } from '../../feed/context';
import type { Run } from '../../model/plan';

export const reportUrl = (deployment: string, run: Run) => `/api/${pathOf(deployment, 'runs', run.name, 'report')}`;

export function ReportButton({ run }: { run: Run }) {
  const { name } = useDeployment();
  return (
    <Button variant="secondary" component="a" icon={<DownloadIcon />} href={reportUrl(name, run)} download>
      Download report
    </Button>
  );
}
