import { count, number, sum } from '../lib/format';
import { type Failover, isOpen } from './failover';
import type { Group } from './group';
import { briefLossText, durationText, lossText } from './loss';
import { isDown, type Site } from './site';
import { findCondition, type Tone, type Verdict } from './status';

export type Outcome = 'Ready' | 'NeedsConfirmation' | 'Blocked' | 'AtTarget';

export interface VmForecast {
  name: string;
  outcome: Outcome;
  note?: string;
  staysOff?: boolean;
}

/** What a failover of one group would do, according to its dry run. */
export interface Forecast {
  group: Group;
  vms: VmForecast[];
  /** Why the failover would be refused as a whole. */
  refusal?: string;
  lossless: boolean;
  loss: string;
  /** The same for a table of many groups. */
  briefLoss: string;
  /** The expected downtime, if the group has been measured. */
  estimate?: string;
}

export const blockedForecast = (group: Group, refusal: string): Forecast => ({
  group,
  refusal,
  lossless: false,
  loss: 'unknown',
  briefLoss: 'unknown',
  vms: group.vms.map((name) => ({ name, outcome: 'Blocked' })),
});

/** An estimate from a test failover covers only the start of the VMs. */
const estimateOf = ({ estimate }: Failover) =>
  estimate && `${durationText(estimate.p50Seconds)}${estimate.basis === 'Test' ? ', plus the shutdown' : ''}`;

export function forecastOf(group: Group, dryRun: Failover): Forecast {
  const passed = dryRun.state === 'completed';
  const needsConfirmation =
    ['ConfirmationNeeded', 'HostLost'].includes(findCondition(dryRun.conditions, 'Succeeded')?.reason ?? '') &&
    dryRun.type === 'Emergency';
  const reported = new Map(dryRun.vms.map((vm) => [vm.name, vm]));
  const hasForecast = dryRun.vms.some((vm) => vm.forecast);
  const vms = [...new Set([...group.vms, ...reported.keys()])].map((name): VmForecast => {
    const vm = reported.get(name);
    if (vm?.forecast) {
      // The other VMs of a group that is refused as a whole do not fail over either.
      const isHeldBack = !passed && !needsConfirmation && vm.forecast.outcome === 'Ready';
      return {
        name,
        outcome: isHeldBack ? 'Blocked' : vm.forecast.outcome,
        // The confirmation explains itself, but must not hide a warning.
        note: vm.forecast.outcome === 'NeedsConfirmation' ? vm.forecast.warning : (vm.reason ?? vm.forecast.warning),
        staysOff: vm.forecast.staysOff,
      };
    }
    // An earlier control plane reports only the VMs that it would not recover.
    if (hasForecast || vm?.state === 'LeftBehind')
      return { name, outcome: 'Blocked', note: vm?.reason ?? 'It is not a valid member of the group.' };
    return { name, outcome: passed ? 'Ready' : needsConfirmation ? 'NeedsConfirmation' : 'Blocked' };
  });
  const refusal = dryRun.failure ?? dryRun.message;
  const leavesDisks = dryRun.vms.some((vm) => vm.forecast?.disksLeftBehind);
  return {
    group,
    vms,
    refusal: passed || needsConfirmation ? undefined : refusal,
    lossless: dryRun.loss?.verdict === 'NoLoss' && !leavesDisks,
    loss: lossText(dryRun),
    briefLoss: leavesDisks ? lossText(dryRun) : briefLossText(dryRun.loss),
    estimate: estimateOf(dryRun),
  };
}

export const countOf = (forecasts: Forecast[], outcome: Outcome) =>
  sum(forecasts, ({ vms }) => vms.filter((vm) => vm.outcome === outcome).length);

/** Whether a request for the group would move at least one VM. */
export const wouldStart = (forecast: Forecast, confirmed: boolean) =>
  countOf([forecast], 'Ready') > 0 || (confirmed && countOf([forecast], 'NeedsConfirmation') > 0);

/** Leads with what would be missing. Green only if every VM fails over with all its data and no warning. */
export function headline(forecasts: Forecast[]): Verdict {
  const [ready, confirm, blocked] = (['Ready', 'NeedsConfirmation', 'Blocked'] as const).map((outcome) =>
    countOf(forecasts, outcome),
  );
  const all = count(ready + confirm + blocked, 'VM');
  if (blocked)
    return { tone: ready + confirm ? 'warning' : 'danger', label: `${number(blocked)} of ${all} cannot fail over` };
  if (confirm)
    return {
      tone: 'warning',
      label: `${number(confirm)} of ${all} ${confirm === 1 ? 'needs' : 'need'} your confirmation`,
    };
  if (!ready) return { tone: 'info', label: 'No VMs need to fail over' };
  if (forecasts.some((one) => !one.lossless))
    return { tone: 'warning', label: `${all} can fail over, but data may be lost` };
  const tone: Tone = forecasts.some((one) => one.vms.some((vm) => vm.note)) ? 'warning' : 'success';
  return { tone, label: `${all} can fail over without data loss` };
}

/** A group's part in the recovery from a lost site. */
export interface Recovery {
  group: Group;
  failover?: Failover;
  recovered: number;
}

/** Creation times are truncated to seconds. */
const CLOCK_SLACK_MS = 1_000;

function recoveredVms(group: Group, target: string, failover?: Failover): number {
  if (failover?.state === 'completed') return group.vms.length - failover.notRecovered;
  if (failover?.transferred) return failover.vms.filter((vm) => vm.state === 'Running').length;
  return group.activeSite === target ? group.vms.length - group.notRecovered.length : 0;
}

/** The groups that had VMs at a lost site. This is derived from the feed alone, so it survives a reload and is the same for all users. */
export function recoveriesOf(lost: Site, target: string, groups: Group[], failovers: Failover[]): Recovery[] {
  if (!isDown(lost)) return [];
  const latest = new Map<string, Failover>();
  for (const failover of failovers) {
    const isRecent =
      isOpen(failover) ||
      Math.max(failover.requestedAt, failover.finishedAt ?? 0) >= (lost.since ?? 0) - CLOCK_SLACK_MS;
    const counts =
      isRecent && failover.type === 'Emergency' && failover.to === target && failover.result !== 'AlreadyThere';
    const known = latest.get(failover.group);
    if (counts && (!known || (isOpen(failover) && !isOpen(known)))) latest.set(failover.group, failover);
  }
  return groups
    .filter(
      (group) =>
        latest.has(group.id) ||
        group.activeSite === lost.name ||
        group.notRecovered.length > 0 ||
        (!group.activeSite && group.lastFailover),
    )
    .map((group) => ({
      group,
      failover: latest.get(group.id),
      recovered: recoveredVms(group, target, latest.get(group.id)),
    }))
    .sort((a, b) => a.group.priority - b.group.priority || a.group.id.localeCompare(b.group.id));
}

/** How long a finished failover stays on the page of a planned move. */
const RECENT_MS = 3_600_000;

/** The groups that a planned move of a whole site has yet to take, or has just taken. */
export function movesOf(source: string, target: string, groups: Group[], now: number): Recovery[] {
  return groups.flatMap((group) => {
    const last = group.lastFailover;
    const failover =
      last?.type === 'Planned' && last.to === target && (isOpen(last) || now - (last.finishedAt ?? 0) < RECENT_MS)
        ? last
        : undefined;
    return failover || group.activeSite === source
      ? [{ group, failover, recovered: recoveredVms(group, target, failover) }]
      : [];
  });
}

export const missingVms = (recoveries: Recovery[]) =>
  sum(recoveries, ({ group, recovered }) => group.vms.length - recovered);
