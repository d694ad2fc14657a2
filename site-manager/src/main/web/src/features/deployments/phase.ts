import type { Deployment } from '../../api/types';
import type { Tone, Verdict } from '../../model/status';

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
