import type { Deployment } from '../../api/types';
import { findingVerdict, outageOf } from '../../model/finding';
import { type Tone, UNKNOWN, type Verdict } from '../../model/status';

const TONES: Record<Deployment['phase'], Tone> = {
  Active: 'success',
  Provisioning: 'progress',
  Observing: 'warning',
  Removing: 'progress',
  Failed: 'danger',
};

export function phaseVerdict({ phase, message, cordoned }: Deployment): Verdict {
  if (phase === 'Active' && cordoned !== undefined)
    return { tone: 'warning', label: 'In maintenance', detail: cordoned };
  return {
    tone: TONES[phase] ?? 'unknown',
    label: phase === 'Observing' ? 'Preflight not passed' : phase,
    detail: message,
  };
}

/** A deployment is as good as its worst finding. */
export function deploymentVerdict(deployment: Deployment, now: number): Verdict {
  const { phase, worstFinding, reportedAt } = deployment;
  const outage = outageOf(deployment, now);
  if (outage) return { tone: 'danger', label: outage.title };
  if (phase !== 'Active') return phaseVerdict(deployment);
  if (!reportedAt) return UNKNOWN;
  return worstFinding && worstFinding.severity !== 'Info' ? findingVerdict(worstFinding) : phaseVerdict(deployment);
}
