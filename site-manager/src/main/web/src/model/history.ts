import { plotted, type Risk } from './loss';

/** The changes of a value, oldest first. From a null on, the value is unknown. */
export type Curve = [at: number, value: number | null][];

/** The data at risk while the server has followed the deployment. Groups that never had any are left out. */
export interface History {
  since: number;
  gaps: [from: number, to: number][];
  groups: Record<string, Curve>;
}

/** The server keeps as many for each group. */
const MAX_CHANGES = 200;

/** The sum over all groups, sampled over the last `span` milliseconds. */
export function total({ since, gaps, groups }: History, now: number, span: number, samples = 240): Curve {
  const from = Math.max(since, now - span);
  const curves = Object.values(groups);
  const next = curves.map(() => 0);
  const result: Curve = [];
  for (let sample = 0; sample <= samples; sample++) {
    const at = from + ((now - from) * sample) / samples;
    let bytes = 0;
    let unknown = false;
    curves.forEach((curve, index) => {
      while (next[index] < curve.length && curve[next[index]][0] <= at) next[index]++;
      const own = next[index] ? curve[next[index] - 1][1] : 0;
      unknown ||= own === null;
      bytes += own ?? 0;
    });
    const value = (unknown && !bytes) || gaps.some(([start, end]) => start <= at && at < end) ? null : bytes;
    if (result.at(-1)?.[1] !== value) result.push([at, value]);
  }
  return result;
}

/** The stored values, up to the start of the finer ones. */
export const joined = (stored: Curve, recent: Curve): Curve => [
  ...stored.filter(([at]) => at < (recent[0]?.[0] ?? Infinity)),
  ...recent,
];

/** The history with the groups' current values. */
export function extended(history: History, groups: { id: string; dataAtRisk?: Risk }[], now: number): History {
  let changed: Record<string, Curve> | undefined;
  for (const group of groups) {
    const value = plotted(group.dataAtRisk);
    const curve: Curve = history.groups[group.id] ?? [];
    if (value !== (curve.length ? curve[curve.length - 1][1] : 0)) {
      (changed ??= { ...history.groups })[group.id] = [...curve.slice(1 - MAX_CHANGES), [now, value]];
    }
  }
  return changed ? { ...history, groups: changed } : history;
}
