import type { Status } from '../api/types';
import { parseTime } from '../lib/format';
import { QUORUM, type Resource } from './resources';
import type { Verdict } from './status';

export interface TestFailover {
  key: string;
  name: string;
  group: string;
  verdict: Verdict;
  isOpen: boolean;
  requestedAt: number;
  /** Whether test VMs or disks still exist. */
  hasCopies: boolean;
  /** The namespace of the test VMs. */
  testNamespace: string;
  /** Only a test that was requested on the quorum cluster can be deleted from the console. */
  onQuorum: boolean;
  status: Status<'TestFailover'>;
}

const PHASES: Record<string, string> = {
  CreatingSnapshots: 'Taking snapshots',
  CreatingVolumes: 'Copying disks',
  CreatingVMs: 'Starting test VMs',
  VerifyingData: 'Verifying test VMs',
  CleaningUp: 'Cleaning up',
};

export function verdictOf({ result, phase, report, earlierData }: Status<'TestFailover'>): Verdict {
  const data = earlierData ? ' (earlier snapshot)' : '';
  if (result === 'Succeeded') return { tone: 'success', label: `Passed${data}` };
  if (result === 'Failed')
    return report?.inconclusive
      ? { tone: 'warning', label: 'Inconclusive' }
      : { tone: 'danger', label: `Failed${data}` };
  return { tone: 'progress', label: PHASES[phase ?? ''] ?? 'Pending' };
}

export function testVmVerdict(state: string): Verdict {
  if (state === 'Verified') return { tone: 'success', label: 'Passed' };
  if (state === 'Failed') return { tone: 'danger', label: 'Failed' };
  return { tone: state === 'Waiting' ? 'neutral' : 'progress', label: state };
}

export const testOf = ({
  cluster,
  namespace,
  name,
  object: { meta, spec, status = {} },
}: Resource<'TestFailover'>): TestFailover => ({
  key: `${cluster}/${namespace}/${name}`,
  name,
  group: status.group ?? `${spec.protectionGroupRef.namespace ?? namespace}/${spec.protectionGroupRef.name}`,
  verdict: verdictOf(status),
  isOpen: !status.result,
  requestedAt: parseTime(meta?.createdAt) ?? 0,
  hasCopies: !!status.startedAt && !status.removedAt,
  testNamespace: spec.testNamespace ?? 'dr-test-isolated',
  onQuorum: cluster === QUORUM,
  status,
});
