import { Button } from '@patternfly/react-core';
import { useHref, useLinkClickHandler } from 'react-router';
import { pathOf } from '../../api/client';
import { useDeployment } from '../../feed/context';
import type { Run } from '../../model/plan';
import { DownloadButton } from '../reports/Report';

export function ReportButton({ run }: { run: Run }) {
  const { name, paths } = useDeployment();
  const to = paths.runReport(run.name);
  return (
    <span className="sr-buttons">
      <Button variant="secondary" component="a" href={useHref(to)} onClick={useLinkClickHandler<HTMLButtonElement>(to)}>
        View report
      </Button>
      <DownloadButton path={pathOf(name, 'runs', run.name, 'report')} />
    </span>
  );
}
