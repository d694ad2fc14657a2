// Words a data loss as DataLossText does for statuses and pgctl. A missing figure is unknown, never zero.

import { someOf } from '../lib/format';

/** What a site last reported before it became unreachable. */
interface LastContact {
  cluster: string;
  time: string;
  inSync: boolean;
}

/** `status.dataLoss` of a Failover. */
export interface Loss {
  verdict: string;
  bytes?: number;
  since?: string;
  countedBytes?: number;
  lastContact?: LastContact;
  measurement?: string;
  measuredAt?: string;
  snapshotTime?: string;
  diskMismatches?: { name: string; message: string }[];
  caveats?: { name: string; reason: string; message: string }[];
}

/** `status.dataAtRisk` of a group. If it is unknown, `bytes` is only what was measured so far. */
export interface Risk {
  bytes: number;
  since?: string;
  unknown?: boolean;
  lastContact?: LastContact;
}

/** Rounded up, so that an upper bound remains one. */
function size(bytes: number): string {
  let left = bytes;
  for (const unit of ['B', 'KiB', 'MiB', 'GiB']) {
    if (left < 1024) return `${left} ${unit}`;
    left = Math.ceil(left / 1024);
  }
  return `${left} TiB`;
}

/** As DurationText: rounded up. */
export function durationText(seconds: number): string {
  if (seconds < 120) return `${Math.max(1, Math.ceil(seconds))} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.ceil(minutes / 60)} h`;
}

const isTime = (at: string | undefined): at is string => !!at && !Number.isNaN(Date.parse(at));

function timeText(at: string, today: number): string {
  const [day, time] = new Date(at).toISOString().slice(0, 19).split('T');
  return `${new Date(today).toISOString().startsWith(day) ? '' : `${day} `}${time} UTC`;
}

function details(measured: number, since: string | undefined, today: number): string {
  const parts = measured > 0 ? [`about ${size(measured)} so far`] : [];
  if (isTime(since)) parts.push(`last in sync at ${timeText(since, today)}`);
  return parts.length ? ` (${parts.join(', ')})` : '';
}

function amount({ verdict, bytes, countedBytes, lastContact, measurement }: Loss): string | undefined {
  if (verdict === 'NoLoss') return 'none';
  if (measurement === 'InFlightOnly') return 'only the writes in flight';
  if (verdict === 'Lossy' && bytes !== undefined) return `at most ${size(bytes)}`;
  if (!countedBytes) return undefined;
  return lastContact ? `at least ${size(countedBytes)}` : `about ${size(countedBytes)}, possibly more`;
}

const span = (since: string, { time }: LastContact) => durationText((Date.parse(time) - Date.parse(since)) / 1000);

function statement(loss: Loss, today: number, scope: string): string {
  const { since, snapshotTime, lastContact: contact } = loss;
  if (isTime(snapshotTime))
    return `${since === snapshotTime ? '' : 'at least '}the writes since the snapshot of ${timeText(snapshotTime, today)}`;
  const known = amount(loss)?.concat(scope);
  if (known && (loss.verdict === 'NoLoss' || loss.measurement === 'InFlightOnly')) return known;
  if (!contact || !isTime(contact.time) || !isTime(since)) return `${known ?? 'unknown'}${details(0, since, today)}`;
  const writes = `writes since ${timeText(since, today)}`;
  if (contact.inSync && !known)
    return `none${scope} if ${contact.cluster} lost power at ${timeText(contact.time, today)}; if it kept running, its ${writes}`;
  const lead = known ? `${known}:` : `${scope && `${scope.trim()}, `}at most`;
  return `${lead} the ${writes}, ${span(since, contact)} before ${contact.cluster} became unreachable`;
}

/** The same without times of day, for a table. */
export const briefLossText = (loss: Loss | undefined): string =>
  `${briefAmount(loss)}${loss?.diskMismatches?.length ? '; disks may not match' : ''}${loss?.caveats?.length ? '; other writes may be missing' : ''}`;

function briefAmount(loss: Loss | undefined): string {
  if (loss?.snapshotTime) return 'the writes since a snapshot';
  const known = loss && amount(loss);
  if (known || !loss?.lastContact || !isTime(loss.since)) return known ?? 'unknown';
  const { cluster, inSync } = loss.lastContact;
  return inSync
    ? `none if ${cluster} lost power`
    : `${span(loss.since, loss.lastContact)} of writes, more if ${cluster} kept running`;
}

/** What is read of a failover or a dry run. */
interface Outcome {
  loss?: Loss;
  requestedAt: number;
  vms: { state: string; forecast?: { outcome: string; disksLeftBehind?: string[] } }[];
}

function caveat(loss: Loss, reason: string, predicate: string): string {
  const names = (loss.caveats ?? []).filter((vm) => vm.reason === reason).map((vm) => vm.name);
  return names.length ? `; ${someOf(names)} ${predicate}` : '';
}

/** A time on another day than that of the request has its date. A figure says nothing about VMs that are not recovered. */
export function lossText({ loss, requestedAt, vms }: Outcome): string {
  const scope = vms.some((vm) => (vm.forecast ? vm.forecast.outcome === 'Blocked' : vm.state === 'LeftBehind'))
    ? ' for the VMs that fail over'
    : '';
  if (!loss) return 'unknown';
  const measured = loss.lastContact ? ' (measured after the site returned)' : ' (measured at the source)';
  const disks = vms.flatMap((vm) => vm.forecast?.disksLeftBehind ?? []);
  const names = (loss.diskMismatches ?? []).map((vm) => vm.name);
  const mismatches = names.length ? `; the disks of ${someOf(names)} may be from different times` : '';
  const caveats =
    caveat(loss, 'ReplicaMayBeOlder', 'may start from an older replica') +
    caveat(loss, 'EarlierCrash', 'may have lost writes in an earlier crash');
  return `${statement(loss, requestedAt, scope)}${loss.measuredAt ? measured : ''}${mismatches}${caveats}${disks.length ? `, but these disks stay behind: ${disks.join(', ')}` : ''}`;
}

const asLoss = ({ bytes, since, lastContact }: Risk): Loss => ({
  verdict: 'Unknown',
  countedBytes: bytes,
  since,
  lastContact,
});

export const briefRiskText = (risk: Risk | undefined, today: number): string =>
  risk?.lastContact ? briefLossText(asLoss(risk)) : riskText(risk, today);

export function riskText(risk: Risk | undefined, today: number): string {
  if (risk?.lastContact) return statement(asLoss(risk), today, '');
  if (!risk || risk.unknown) return `unknown${details(risk?.bytes ?? 0, risk?.since, today)}`;
  return risk.bytes ? `at most ${size(risk.bytes)}${details(0, risk.since, today)}` : 'none';
}

/** As DataLosses: nodes whose last reports are further apart did not lose power together. */
const SAME_OUTAGE = 15_000;

function together(contacts: (LastContact | undefined)[]): LastContact | undefined {
  const known = contacts.filter((contact) => !!contact).sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  if (!known.length || known.length < contacts.length) return undefined;
  const [first] = known;
  return known.every((c) => c.cluster === first.cluster && Date.parse(c.time) - Date.parse(first.time) <= SAME_OUTAGE)
    ? { ...first, inSync: known.every((contact) => contact.inSync) }
    : undefined;
}

/** The risk of several groups. It is unknown if that of any group is. */
export function riskOfAll(risks: (Risk | undefined)[]): Risk {
  const behind = risks.filter((risk) => !risk || risk.unknown || risk.bytes > 0);
  const times = behind.map((risk) => risk?.since);
  return {
    lastContact: together(behind.map((risk) => risk?.lastContact)),
    bytes: behind.reduce((sum, risk) => sum + (risk?.bytes ?? 0), 0),
    since: times.every(Boolean) ? times.sort()[0] : undefined,
    unknown: behind.some((risk) => !risk || risk.unknown),
  };
}

/** The value in a plot. An unknown risk without a measured figure is a gap. */
export const plotted = (risk?: Risk): number | null => (!risk || (risk.unknown && !risk.bytes) ? null : risk.bytes);
