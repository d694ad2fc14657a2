import { useContext } from 'react';
import { ClusterIcon } from '../../components/icons';
import { Status } from '../../components/Status';
import { Secondary, Subtle } from '../../components/Text';
import { FeedContext, useDeployment } from '../../feed/context';
import { count, number } from '../../lib/format';
import { briefRiskText, riskOfAll } from '../../model/loss';
import { isDown, ROLES, type Site, siteVerdict } from '../../model/site';
import type { State } from '../../model/state';
import type { Verdict } from '../../model/status';

const INTERRUPTED: Verdict = { tone: 'warning', label: 'Replication interrupted' };

function replication({ sites, groups }: State): Verdict {
  if (sites.some((site) => isDown(site) || site.status === 'LinkDown')) return INTERRUPTED;
  if (!groups.length) return { tone: 'neutral', label: 'No groups to replicate' };
  const degraded = groups.filter((group) => group.replicationHealth === 'Degraded').length;
  if (degraded) return { tone: 'warning', label: `${count(degraded, 'group')} degraded` };
  return groups.every((group) => group.replicationHealth === 'Healthy')
    ? { tone: 'success', label: 'Replication healthy' }
    : { tone: 'unknown', label: 'Replication unknown' };
}

function SiteBox({ site }: { site: Site }) {
  const { state } = useDeployment();
  const vms = state.vms.filter((vm) => vm.site === site.name);
  const tally = ['Running', 'Cannot write', 'Down', 'Unknown']
    .map((label) => ({ label, amount: vms.filter((vm) => vm.status.label === label).length }))
    .filter(({ amount }, index) => amount > 0 || index === 0);
  const running =
    state.isStale || state.unreachable.has(site.name)
      ? 'state unknown'
      : tally.map(({ label, amount }) => `${number(amount)} ${label.toLowerCase()}`).join(', ');
  return (
    <div className={`sr-site sr-${siteVerdict(site).tone}`}>
      <div className="sr-spread">
        <span className="sr-site-name sr-wrap">
          <ClusterIcon /> {site.name}
        </span>
        <Status {...siteVerdict(site)} />
      </div>
      <Secondary>{ROLES[site.role]}</Secondary>
      <div>
        {count(vms.length, 'VM')}
        <Subtle>, {running}</Subtle>
      </div>
      <div>{count(state.groups.filter((group) => group.activeSite === site.name).length, 'active group')}</div>
    </div>
  );
}

const CONTROL_PLANE: Record<string, Verdict> = {
  live: { tone: 'success', label: 'Control plane running' },
  noControlPlane: { tone: 'danger', label: 'No control plane' },
};

export function Topology() {
  const { state, connection } = useDeployment();
  const controlPlane = CONTROL_PLANE[useContext(FeedContext)?.status ?? ''] ?? { tone: 'unknown', label: 'Unknown' };
  const [primary, dr] = state.sites;
  const link = replication(state);
  const sendsFrom = (site: Site) =>
    link !== INTERRUPTED && link.tone !== 'unknown' && state.groups.some((group) => group.activeSite === site.name);
  const direction = [
    sendsFrom(primary) && `from ${primary.name} to ${dr.name}`,
    sendsFrom(dr) && `from ${dr.name} to ${primary.name}`,
  ]
    .filter(Boolean)
    .join(' and ');
  const arrow = [
    `sr-arrow sr-${link.tone}`,
    sendsFrom(primary) && 'sr-to-dr',
    sendsFrom(dr) && 'sr-to-primary',
    !direction && 'sr-broken',
  ];
  return (
    <div className="sr-topology">
      <SiteBox site={primary} />
      <div className="sr-link">
        <div>
          <Status {...link} />
        </div>
        <div
          className={arrow.filter(Boolean).join(' ')}
          role="img"
          aria-label={direction ? `Replicating ${direction}` : link.label}
        />
        <Secondary>
          {link === INTERRUPTED
            ? 'New writes have one copy'
            : link.tone === 'unknown'
              ? 'Lag: unknown'
              : state.groups.length
                ? `Lag: ${briefRiskText(riskOfAll(state.groups.map((group) => group.dataAtRisk)), connection.now())}`
                : 'Lag: not measured'}
        </Secondary>
      </div>
      <SiteBox site={dr} />
      <div className="sr-elbow sr-elbow-primary" />
      <div className={`sr-site sr-quorum sr-${controlPlane.tone}`}>
        <div className="sr-site-name">
          <ClusterIcon /> Quorum cluster
        </div>
        <Status {...controlPlane} />
      </div>
      <div className="sr-elbow sr-elbow-dr" />
    </div>
  );
}
