// How the recovery of a site is requested. pgctl does the same in SiteRun, and both are tested against site-runs.json.
import { ApiError, hasStatus } from '../api/client';

/** The limits of a RecoveryRun. */
const MAX_GROUPS = 256;
const MAX_PLANS = 64;

/** Keeps each run within its limits, and the groups of a plan in one run. */
export function splitIntoRuns<G extends { plan?: string }>(groups: G[]): G[][] {
  const units = new Map<unknown, G[]>();
  for (const group of groups) units.set(group.plan ?? group, [...(units.get(group.plan ?? group) ?? []), group]);
  const runs: G[][] = [];
  let plans = 0;
  for (const unit of units.values()) {
    const own = unit[0].plan ? 1 : 0;
    if (!runs.length || runs[runs.length - 1].length + unit.length > MAX_GROUPS || plans + own > MAX_PLANS) {
      runs.push([]);
      plans = 0;
    }
    runs[runs.length - 1].push(...unit);
    plans += own;
  }
  return runs;
}

export type Creation =
  | { outcome: 'Created' }
  /** A run is never a precondition, so each group gets its own Failover. */
  | { outcome: 'SingleFailovers'; error: Error }
  /** The run may exist, and single Failovers would overtake its stages. */
  | { outcome: 'Uncertain'; error: Error };

/** A write may take effect although the server did not respond, or failed. */
const isInconclusive = (error: Error) => error instanceof ApiError && (error.status === 0 || error.status >= 500);

const errorOf = (call: () => Promise<unknown>) =>
  call().then(
    () => undefined,
    (error: Error) => error,
  );

/** `create` must always use the same name, which makes its retry idempotent. */
export async function createRun(
  create: () => Promise<unknown>,
  read: () => Promise<unknown>,
  hasPlans: boolean,
): Promise<Creation> {
  const error = await errorOf(create);
  if (!error) return { outcome: 'Created' };
  if (!isInconclusive(error)) return { outcome: 'SingleFailovers', error };
  const again = await errorOf(create);
  if (!again || hasStatus(again, 409) || !(await errorOf(read))) return { outcome: 'Created' };
  return { outcome: hasPlans ? 'Uncertain' : 'SingleFailovers', error };
}
