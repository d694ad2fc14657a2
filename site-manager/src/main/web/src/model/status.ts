import { CONDITIONS } from '../api/generated/conditions';
import type { Condition } from '../api/types';

/** `success` means complete and verified. What is not known is `unknown`, never `success`. */
export type Tone = 'success' | 'info' | 'warning' | 'danger' | 'progress' | 'unknown' | 'neutral';

export interface Verdict {
  tone: Tone;
  label: string;
  detail?: string;
}

export const SEVERITY: Record<Tone, number> = {
  danger: 0,
  warning: 1,
  progress: 2,
  unknown: 3,
  neutral: 4,
  info: 5,
  success: 6,
};

export function conditionTone({ type, status, reason }: Condition): Tone {
  // Reprotecting is also false while replicas cannot resync without a repair.
  if (reason === 'StandAlone' || reason === 'ReplicasDiffer') return 'warning';
  // Under rule F, someone has confirmed what could not be verified.
  if (type === 'SourceStopped' && reason === 'F') return 'warning';
  if (type === 'Reachable' && reason === 'Stopped') return 'neutral';
  if (status !== 'True' && status !== 'False') return 'unknown';
  return (status === 'True') === !!CONDITIONS[type]?.fault ? 'warning' : 'success';
}

export const findCondition = (conditions: Condition[] | undefined, type: string) =>
  conditions?.find((one) => one.type === type);

export const UNKNOWN: Verdict = { tone: 'unknown', label: 'Unknown' };
