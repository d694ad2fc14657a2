import type { Located } from '../../api/types';
import type { Site } from '../../model/site';

/** The latest heartbeat of each node agent of a site. */
export interface Agents {
  beats?: Record<string, { appendedAt: string; complete: boolean }>;
}

/** Agents report every second, and a view requests their heartbeats every few seconds. */
const MAX_HEARTBEAT_AGE_MS = 15_000;

export const heartbeatOf = (agents: Located<Agents>[], site: string, node: string) =>
  agents.find((one) => one.cluster === site)?.object.beats?.[node];

export function isReporting(agents: Located<Agents>[], site: Site | undefined, node: string, now: number): boolean {
  if (!site || site.status === 'SiteDown' || site.status === 'AgentsDown') return false;
  const heartbeat = heartbeatOf(agents, site.name, node);
  return !!heartbeat?.complete && now - Date.parse(heartbeat.appendedAt) < MAX_HEARTBEAT_AGE_MS;
}
