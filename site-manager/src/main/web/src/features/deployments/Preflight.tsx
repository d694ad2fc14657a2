import { Button, ExpandableSection } from '@patternfly/react-core';
import { useQuery } from '@tanstack/react-query';
import { pathOf, request } from '../../api/client';
import type { Preflight } from '../../api/queries';
import type { Onboarding } from '../../api/types';
import { SimpleTable } from '../../components/SimpleTable';
import { Loaded } from '../../components/States';
import { Status } from '../../components/Status';
import { Message, Subtle, Time } from '../../components/Text';
import { Panel } from '../../components/View';
import { useNow } from '../../feed/context';
import { count, words } from '../../lib/format';
import { SEVERITY, type Tone } from '../../model/status';

type Finding = Onboarding['Finding'];

const TONES: Record<Finding['outcome'], Tone> = {
  ok: 'success',
  warning: 'warning',
  failed: 'danger',
  unknown: 'unknown',
};

export const findingTone = (finding: Finding) => TONES[finding.outcome] ?? 'unknown';

/** The checks call both clusters, so they run once for each visit of a view, and then on request or at an interval. */
export const usePreflight = (deployment: string, intervalMs: number | false = false) =>
  useQuery({
    queryKey: ['preflight', deployment],
    queryFn: () => request<Preflight>('GET', `${pathOf(deployment, 'preflight')}?fresh=true`),
    staleTime: Infinity,
    gcTime: 0,
    refetchInterval: intervalMs,
  });

const Findings = ({ label, findings }: { label: string; findings: Finding[] }) => (
  <SimpleTable
    label={label}
    rows={findings}
    columns={[
      {
        title: 'Check',
        width: 30,
        cell: (one) => (
          <>
            <Status tone={findingTone(one)} label={words(one.check)} />
            <span className="pf-v6-screen-reader">: {one.outcome}</span>
          </>
        ),
      },
      { title: 'Result', cell: (one) => <Message text={one.message} /> },
    ]}
  />
);

export function PreflightPanel({ deployment, intervalMs }: { deployment: string; intervalMs?: number | false }) {
  const query = usePreflight(deployment, intervalMs);
  const checkedAt = useNow(false) - (Date.now() - query.dataUpdatedAt);
  return (
    <Panel
      title="Preflight checks"
      actions={
        <Button variant="link" isInline isDisabled={query.isFetching} onClick={() => void query.refetch()}>
          Check again
        </Button>
      }
    >
      <Loaded query={query} what="the results">
        {({ clusters }) => (
          <>
            <Subtle>
              Checked at <Time at={checkedAt} />
            </Subtle>
            <div className="sr-columns sr-sites">
              {clusters.map(({ name, findings }) => {
                const passed = findings.filter((one) => one.outcome === 'ok');
                const others = findings
                  .filter((one) => one.outcome !== 'ok')
                  .sort((a, b) => SEVERITY[findingTone(a)] - SEVERITY[findingTone(b)]);
                return (
                  <div key={name} className="sr-stack">
                    <strong>{name}</strong>
                    {others.length > 0 && <Findings label={`Findings on ${name}`} findings={others} />}
                    {passed.length > 0 && (
                      <ExpandableSection toggleText={`${count(passed.length, 'check')} passed on ${name}`}>
                        <Findings label={`Passed checks on ${name}`} findings={passed} />
                      </ExpandableSection>
                    )}
                  </div>
                );
              })}
            </div>
          </>
        )}
      </Loaded>
    </Panel>
  );
}
