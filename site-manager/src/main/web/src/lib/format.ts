const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function bytes(value: number): string {
  const unit = value < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(value) / 10));
  return `${Number((value / 1024 ** unit).toFixed(1))} ${UNITS[unit]}`;
}

/** For example 3.4 s, 2 min 5 s, 3 h 12 min or 5 d. */
export function duration(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  const pair = (large: string, small: number, unit: string) => (small ? `${large} ${small} ${unit}` : large);
  if (seconds < 10) return `${Number(Math.max(0, seconds).toFixed(1))} s`;
  if (whole < 60) return `${whole} s`;
  if (whole < 3600) return pair(`${Math.floor(whole / 60)} min`, whole % 60, 's');
  if (whole < 86_400) return pair(`${Math.floor(whole / 3600)} h`, Math.floor((whole % 3600) / 60), 'min');
  return `${Math.floor(whole / 86_400)} d`;
}

export function ago(at: number, now: number): string {
  const seconds = Math.max(0, (now - at) / 1000);
  return seconds < 60 ? 'just now' : `${duration(seconds).replace(/ \d+ s$/, '')} ago`;
}

/** Always in UTC, as in pgctl and reports, so that teams in several time zones can compare times. */
export const timestamp = (at: number) => `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

/** Reformats the instants in a message. Text that only looks like an instant is left as it is. */
export const withTimestamps = (text: string) =>
  text.replace(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, (instant) => {
    const at = Date.parse(instant);
    return Number.isNaN(at) ? instant : timestamp(at);
  });

export const parseTime = (text?: string) => (text ? Date.parse(text) : undefined);

export const number = new Intl.NumberFormat('en').format;

export const count = (amount: number, noun: string) => `${number(amount)} ${noun}${amount === 1 ? '' : 's'}`;

/** ReadyForFailover becomes "Ready for failover". */
export const words = (identifier: string) =>
  identifier
    .replace(/([a-z])([A-Z])(?=[a-z])/g, (_, last: string, first: string) => `${last} ${first.toLowerCase()}`)
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .replace(/^./, (first) => first.toUpperCase());

/** The first few names, and the number of the others. */
export const someOf = (names: string[], max = 5) =>
  names.slice(0, max).join(', ') + (names.length > max ? ` and ${number(names.length - max)} more` : '');

/** Sorts group-2 before group-10. */
export const byName = new Intl.Collator('en', { numeric: true }).compare;

export const sum = <T>(items: readonly T[], of: (item: T) => number) =>
  items.reduce((total, item) => total + of(item), 0);
