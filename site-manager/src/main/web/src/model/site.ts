import type { Fact, Item, Status } from '../api/types';
import { parseTime } from '../lib/format';
import type { Verdict } from './status';

export type SiteStatus = Item<Status<'ProtectionZone'>['sites']>['verdict'] | 'Checking';

export interface Site {
  name: string;
  role: 'primary' | 'dr';
  status: SiteStatus;
  since?: number;
  healthChecks: string[];
}

export const ROLES = { primary: 'Primary site', dr: 'DR site' };

export const SITE_STATUS: Record<SiteStatus, Verdict> = {
  Healthy: { tone: 'success', label: 'Healthy' },
  SiteDown: {
    tone: 'danger',
    label: 'Down',
    detail: 'Its API server, its node agents and all replication connections are unreachable.',
  },
  ApiOnlyDown: {
    tone: 'warning',
    label: 'API server unreachable',
    detail: 'Its VMs are still running, so failovers are refused. Repair the API server.',
  },
  LinkDown: {
    tone: 'warning',
    label: 'Replication link down',
    detail: 'New writes are not replicated. Repair the network between the sites.',
  },
  AgentsDown: {
    tone: 'warning',
    label: 'Node agents not reporting',
    detail: 'Failovers to this site are refused. Check the agent pods.',
  },
  NoDrbd: {
    tone: 'warning',
    label: 'Replication not installed',
    detail: 'No node can hold a replica. Load the DRBD 9 kernel module on the storage nodes.',
  },
  Checking: {
    tone: 'unknown',
    label: 'Checking',
    detail: 'It has just stopped answering. Within a few seconds, it is known whether it is down.',
  },
  Unknown: {
    tone: 'unknown',
    label: 'Unknown',
    detail: 'There is too little information. Check Kafka and the credentials.',
  },
};

export function sitesOf(zone?: Fact<'ProtectionZone'>): Site[] {
  if (!zone) return [];
  return (['primary', 'dr'] as const).map((role) => {
    const { name } = zone.spec[role];
    const observed = zone.status?.sites?.find((site) => site.name === name);
    const status = observed?.checking
      ? 'Checking'
      : observed && observed.verdict in SITE_STATUS
        ? observed.verdict
        : 'Unknown';
    return { name, role, status, since: parseTime(observed?.since), healthChecks: observed?.witnesses ?? [] };
  });
}

export const isDown = (site?: Site) => site?.status === 'SiteDown';

export const hasOutage = (site: Site) => site.status !== 'Healthy' && site.status !== 'Unknown';

export const outageTitle = (site: Site) =>
  isDown(site) ? `${site.name} is down` : `${site.name}: ${SITE_STATUS[site.status].label}`;

export const siteNamed = (sites: Site[], name?: string) => sites.find((site) => site.name === name);

export const otherSite = (sites: Site[], name?: string) =>
  name ? sites.find((site) => site.name !== name) : undefined;
