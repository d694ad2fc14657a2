import type { Item, Spec, Status } from '../api/types';
import { duration, parseTime, words } from '../lib/format';
import type { Group } from './group';
import type { Resource } from './resources';
import { findCondition, SEVERITY, type Tone, type Verdict } from './status';

export type PlanSpec = Spec<'RecoveryPlan'>;
export type Stage = Item<PlanSpec['stages']>;
export type PlanStep = Item<PlanSpec['verify']>;
export type RunStep = Item<Status<'RecoveryRun'>['steps']>;
export type Decision = Spec<'RecoveryDecision'>['action'];

export interface Plan {
  name: string;
  uid: string;
  spec: PlanSpec;
  status: Status<'RecoveryPlan'>;
  readiness: Verdict;
  /** Why the plan is invalid, if it is. */
  invalid?: string;
  forecast: Verdict;
}

export interface Run {
  name: string;
  uid: string;
  requestedAt: number;
  isOpen: boolean;
  verdict: Verdict;
  spec: Spec<'RecoveryRun'>;
  status: Status<'RecoveryRun'>;
}

function forecastOf({ forecast, conditions }: Status<'RecoveryPlan'>): Verdict {
  const objective = findCondition(conditions, 'MeetsObjective');
  const detail = objective?.message;
  if (!forecast) return { tone: 'unknown', label: 'Not measured yet', detail };
  const time = duration(forecast.p95Seconds);
  if (objective?.status === 'True') return { tone: 'success', label: `${time}, meets the RTO`, detail };
  return objective?.status === 'False'
    ? { tone: 'warning', label: `${time}, exceeds the RTO`, detail }
    : { tone: 'unknown', label: `About ${time}`, detail };
}

export function planOf({ name, object: { meta, spec, status = {} } }: Resource<'RecoveryPlan'>, groups: Group[]): Plan {
  const ready = findCondition(status.conditions, 'Ready');
  const own: Verdict = !ready
    ? { tone: 'unknown', label: 'Pending' }
    : {
        tone: ready.status === 'True' ? 'success' : 'warning',
        label: ready.status === 'True' ? 'Ready' : 'Not ready',
        detail: ready.message,
      };
  const members = new Set(status.groups);
  // The groups are sorted, the most urgent first.
  const worst = groups.find((group) => members.has(group.id))?.readiness ?? own;
  return {
    name,
    uid: meta?.uid ?? '',
    spec,
    status,
    readiness: SEVERITY[worst.tone] < SEVERITY[own.tone] ? worst : own,
    invalid: ready?.reason === 'Invalid' ? ready.message : undefined,
    forecast: forecastOf(status),
  };
}

function runVerdict({ state, phase, result, steps = [] }: Status<'RecoveryRun'>): Verdict {
  if (!state)
    return phase === 'Waiting'
      ? { tone: 'warning', label: 'Waiting for a decision' }
      : { tone: 'progress', label: words(phase ?? 'Pending') };
  if (result === 'Partial') return { tone: 'warning', label: 'Partially recovered' };
  if (state === 'Failed')
    return { tone: result === 'RolledBack' ? 'warning' : 'danger', label: words(result ?? state) };
  if (steps.some((step) => step.dataLoss && step.dataLoss !== 'NoLoss'))
    return { tone: 'warning', label: 'Completed, data may be lost' };
  return result === 'Unverified'
    ? { tone: 'info', label: 'Completed, not verified' }
    : { tone: 'success', label: words(result ?? state) };
}

export const runOf = ({ name, object: { meta, spec, status = {} } }: Resource<'RecoveryRun'>): Run => ({
  name,
  uid: meta?.uid ?? '',
  requestedAt: parseTime(meta?.createdAt) ?? 0,
  isOpen: !status.state,
  verdict: runVerdict(status),
  spec,
  status: { ...status, message: status.summary ?? status.message },
});

/** The groups of each stage. A group belongs to the first stage that names or selects it. */
export function groupsByStage(spec: PlanSpec, groups: Group[]): string[][] {
  const taken = new Set<string>();
  return spec.stages.map(({ groups: named = [], selector }) => {
    const labels = Object.entries(selector?.matchLabels ?? {});
    const selected = selector
      ? groups.filter(
          (group) =>
            selector.namespaces.includes(group.namespace) &&
            labels.every(([key, value]) => group.labels[key] === value),
        )
      : [];
    const ids = [...named.map((group) => `${group.namespace}/${group.name}`), ...selected.map((group) => group.id)];
    return ids.filter((id) => !taken.has(id) && taken.add(id));
  });
}

export const allSteps = (spec: PlanSpec): PlanStep[] => [
  ...(spec.beforeStop ?? []),
  ...spec.stages.flatMap((stage) => [...(stage.before ?? []), ...(stage.after ?? [])]),
  ...(spec.verify ?? []),
  ...(spec.afterRollback ?? []),
];

export const isGroupStep = (step: RunStep) => step.name.includes('/');

export const awaitsDecision = (run: Run, step: RunStep) => run.isOpen && (step.state === 'Waiting' || !!step.paused);

/** Names are generated, so a run is called by what it does. */
export const runTitle = ({ spec, status }: Run) =>
  `${words(spec.type ?? 'planned')} ${spec.plan ? `run of ${spec.plan}` : `recovery on ${status.targetCluster ?? spec.targetCluster}`}`;

const STEP_TONES: Record<RunStep['state'], Tone> = {
  Pending: 'neutral',
  Running: 'progress',
  Held: 'progress',
  Waiting: 'warning',
  RollingBack: 'progress',
  Succeeded: 'success',
  Failed: 'danger',
  Unknown: 'unknown',
  RolledBack: 'warning',
  Skipped: 'warning',
};

export function stepVerdict({ state, dataLoss, overrides }: RunStep): Verdict {
  if (state === 'Succeeded' && dataLoss && dataLoss !== 'NoLoss')
    return { tone: 'warning', label: 'Succeeded, data may be lost' };
  if (state === 'Succeeded' && overrides) return { tone: 'warning', label: 'Succeeded, checks overridden' };
  return {
    tone: STEP_TONES[state] ?? 'unknown',
    label: state === 'Held' ? 'Stopped and verified' : state === 'Waiting' ? 'Waiting for approval' : words(state),
  };
}
