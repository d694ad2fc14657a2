// Words a data loss as DataLossText does for statuses and pgctl. A missing figure is unknown, never zero.

/** `status.dataLoss` of a Failover. */
export interface Loss {
  verdict: string;
  bytes?: number;
  since?: string;
}

/** `status.dataAtRisk` of a group. If it is unknown, `bytes` is only what was measured so far. */
export interface Risk {
  bytes: number;
  since?: string;
  unknown?: boolean;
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

function details(measured: number, since: string | undefined, today: number): string {
  const parts = measured > 0 ? [`about ${size(measured)} so far`] : [];
  if (since && !Number.isNaN(Date.parse(since))) {
    const [day, time] = new Date(since).toISOString().slice(0, 19).split('T');
    parts.push(`last in sync at ${new Date(today).toISOString().startsWith(day) ? '' : `${day} `}${time} UTC`);
  }
  return parts.length ? ` (${parts.join(', ')})` : '';
}

/** What is read of a failover or a dry run. */
interface Outcome {
  loss?: Loss;
  requestedAt: number;
  vms: { state: string; forecast?: { outcome: string } }[];
}

/** A time on another day than that of the request has its date. A figure says nothing about VMs that are not recovered. */
export function lossText({ loss, requestedAt, vms }: Outcome): string {
  const scope = vms.some((vm) => (vm.forecast ? vm.forecast.outcome === 'Blocked' : vm.state === 'LeftBehind'))
    ? ' for the VMs that fail over'
    : '';
  if (loss?.verdict === 'NoLoss') return `none${scope}`;
  const bound = loss?.verdict === 'Lossy' ? loss.bytes : undefined;
  return `${bound === undefined ? 'unknown' : `at most ${size(bound)}${scope}`}${details(0, loss?.since, requestedAt)}`;
}

export function riskText(risk: Risk | undefined, today: number): string {
  if (!risk || risk.unknown) return `unknown${details(risk?.bytes ?? 0, risk?.since, today)}`;
  return risk.bytes ? `at most ${size(risk.bytes)}${details(0, risk.since, today)}` : 'none';
}

/** The risk of several groups. It is unknown if that of any group is. */
export function riskOfAll(risks: (Risk | undefined)[]): Risk {
  const behind = risks.filter((risk) => !risk || risk.unknown || risk.bytes > 0);
  const times = behind.map((risk) => risk?.since);
  return {
    bytes: behind.reduce((sum, risk) => sum + (risk?.bytes ?? 0), 0),
    since: times.every(Boolean) ? times.sort()[0] : undefined,
    unknown: behind.some((risk) => !risk || risk.unknown),
  };
}

/** The value in a plot. An unknown risk without a measured figure is a gap. */
export const plotted = (risk?: Risk): number | null => (!risk || (risk.unknown && !risk.bytes) ? null : risk.bytes);
