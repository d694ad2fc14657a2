import type { Deployment, Fact, Item, Status } from '../api/types';
import { parseTime } from '../lib/format';
import { type Finding, siteOfNode } from './finding';
import type { Verdict } from './status';

export type SiteStatus = Item<Status<'ProtectionZone'>['sites']>['verdict'] | 'Checking' | 'Returning' | 'NodeDown';

export interface Site {
  name: string;
  role: 'primary' | 'dr';
  status: SiteStatus;
  since?: number;
  healthChecks: string[];
  /** Whether VMs are down because of its status. Unset if no finding says. */
  hasVmsDown?: boolean;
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
  Returning: {
    tone: 'progress',
    label: 'Returning',
    detail: 'It is starting, and its replicas are catching up. Nothing needs to be done yet.',
  },
  NodeDown: { tone: 'warning', label: 'Node down', detail: 'One of its nodes is down. The findings name it.' },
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

/** Red only while VMs are down. */
export const siteVerdict = ({ status, hasVmsDown }: Pick<Site, 'status' | 'hasVmsDown'>): Verdict => ({
  ...SITE_STATUS[status],
  ...(hasVmsDown !== undefined && { tone: hasVmsDown ? 'danger' : 'warning' }),
});

/** The findings know more than the health checks: which node is down, and whether the link is to blame. */
function statusOf(name: string, verdict: SiteStatus, findings?: Finding[]): Pick<Site, 'status' | 'hasVmsDown'> {
  const about = (reason: string) => findings?.find((one) => one.reason === reason && one.about?.name === name);
  const isRed = (finding?: Finding) => finding && finding.severity === 'Critical';
  if (verdict === 'SiteDown') return { status: verdict, hasVmsDown: isRed(about('SiteDown')) };
  if (about('Returning')) return { status: 'Returning' };
  if (!findings || !['Healthy', 'LinkDown'].includes(verdict) || findings.some((one) => one.reason === 'LinkDown'))
    return { status: verdict };
  const node = findings.find((one) => siteOfNode(one) === name);
  return node ? { status: 'NodeDown', hasVmsDown: isRed(node) } : { status: 'Healthy' };
}

export function sitesOf(zone?: Fact<'ProtectionZone'>): Site[] {
  if (!zone) return [];
  return (['primary', 'dr'] as const).map((role) => {
    const { name } = zone.spec[role];
    const observed = zone.status?.sites?.find((site) => site.name === name);
    const verdict = observed?.checking
      ? 'Checking'
      : observed && observed.verdict in SITE_STATUS
        ? observed.verdict
        : 'Unknown';
    return {
      name,
      role,
      ...statusOf(name, verdict, zone.status?.findings),
      since: parseTime(observed?.since),
      healthChecks: observed?.witnesses ?? [],
    };
  });
}

export const isDown = (site?: Site) => site?.status === 'SiteDown';

export const hasOutage = (site: Site) => !['Healthy', 'Unknown', 'NodeDown'].includes(site.status);

export const outageTitle = (site: Site) =>
  isDown(site) ? `${site.name} is down` : `${site.name}: ${SITE_STATUS[site.status].label}`;

export const siteNamed = (sites: Site[], name?: string) => sites.find((site) => site.name === name);

export const otherSite = (sites: Site[], name?: string) =>
  name ? sites.find((site) => site.name !== name) : undefined;

/** The role that a cluster has in another deployment, which may know it under another name. */
export const roleIn = ({ clusters }: Deployment, cluster?: { name: string; clusterId?: string }) =>
  (['primary', 'dr'] as const).find((role) => {
    const own = clusters?.[role];
    return (
      own &&
      cluster &&
      (own.clusterId && cluster.clusterId ? own.clusterId === cluster.clusterId : own.name === cluster.name)
    );
  });
