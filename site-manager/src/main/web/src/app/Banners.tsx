import { Button, PageSection } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { serverNow, useDeployments } from '../api/queries';
import type { Deployment } from '../api/types';
import { ActionButton } from '../components/Actions';
import { Notice } from '../components/Status';
import { Elapsed, Time } from '../components/Text';
import { Outages } from '../features/deployments/Outages';
import { useFindingAction } from '../features/findings/actions';
import type { ConnectionStatus } from '../feed/connection';
import { useDeployment, useNow } from '../feed/context';
import { count, someOf, sum } from '../lib/format';
import { type Finding, outageOf, vmsDown } from '../model/finding';
import { missingVms, recoveriesOf } from '../model/forecast';
import { hasOutage, isDown, otherSite, outageTitle, roleIn, type Site, SITE_STATUS } from '../model/site';

const Banner = ({ children }: { children: ReactNode }) => (
  <PageSection hasBodyWrapper={false} className="sr-banner">
    {children}
  </PageSection>
);

/** The feed comes through Kafka, so the cause of its silence is read from the quorum cluster. */
export function ConnectionBanner({
  deployment,
  status,
  updatedAt,
}: {
  deployment: string;
  status: Exclude<ConnectionStatus, 'live' | 'connecting'>;
  updatedAt: number;
}) {
  const stored = useDeployments().data?.items.find((one) => one.name === deployment);
  const outage = outageOf(stored ?? {}, useNow(5_000));
  if (outage && status !== 'disconnected')
    return (
      <Banner>
        <Notice tone="danger" title={outage.title} role="alert">
          The state of the sites and VMs has been unknown for <Elapsed from={outage.since} />, and failovers cannot
          start.{' '}
          <a href="/docs/runbook" target="_blank">
            Open the runbook
          </a>
        </Notice>
      </Banner>
    );
  const title = {
    stale: (
      <>
        No updates for <Elapsed from={updatedAt} />
      </>
    ),
    disconnected: 'No connection to Site Manager',
    noControlPlane: 'No control plane is running this deployment',
  }[status];
  return (
    <Banner>
      <Notice tone="warning" title={title} role="alert">
        This data may be out of date.{' '}
        {status === 'noControlPlane' ? (
          'Failovers wait until a control plane runs.'
        ) : (
          <>
            It is from <Time at={updatedAt} />. Failovers do not depend on this console: run <code>pgctl status</code>.
          </>
        )}
      </Notice>
    </Banner>
  );
}

/** The list of all deployments is read on every page, so less often than by the page that shows it. */
const OTHERS_REFRESH_MS = 10_000;

/** The other deployments that the user may see and in which VMs are down, the worst first. */
function useOtherOutages() {
  const { name } = useDeployment();
  return (useDeployments(OTHERS_REFRESH_MS).data?.items ?? [])
    .filter((one) => one.name !== name && vmsDown(one.worstFinding) && !outageOf(one, serverNow()))
    .sort((a, b) => vmsDown(b.worstFinding) - vmsDown(a.worstFinding));
}

function SiteDownNotice({ site, elsewhere }: { site: Site; elsewhere: Deployment[] }) {
  const { name, paths, state } = useDeployment();
  const navigate = useNavigate();
  const survivor = otherSite(state.sites, site.name)?.name ?? '';
  const missing =
    missingVms(recoveriesOf(site, survivor, state.groups, state.failovers)) +
    sum(elsewhere, (one) => vmsDown(one.worstFinding));
  return (
    <Notice tone={missing ? 'danger' : 'warning'} title={outageTitle(site)} role="alert">
      <div className="sr-spread">
        <span>
          Since <Time at={site.since} />.{' '}
          {missing
            ? `${count(missing, 'protected VM')} must be recovered${elsewhere.length ? `, including those of ${someOf(elsewhere.map((one) => one.name))}` : ''}.`
            : `The protected VMs of ${name} are on ${survivor}, and are not replicated.`}
        </span>
        <Button
          variant={missing ? 'danger' : 'secondary'}
          size="sm"
          onClick={() => void navigate(paths.recover(site.name))}
        >
          {missing ? 'Recover VMs' : 'View next steps'}
        </Button>
      </div>
    </Notice>
  );
}

function NodeDownNotice({ finding }: { finding: Finding }) {
  const action = useFindingAction()(finding);
  return (
    <Notice tone="danger" title={<bdi>{finding.message}</bdi>} role="alert">
      {action && <ActionButton size="sm" variant="danger" action={action} />}
    </Notice>
  );
}

export function OutageBanners() {
  const { paths, state } = useDeployment();
  const { pathname } = useLocation();
  const others = useOtherOutages();
  const lost = state.sites.find(isDown);
  const atLostSite = others.filter(
    (one) => lost && one.worstFinding?.reason === 'SiteDown' && roleIn(one, state.zone?.spec[lost.role]),
  );
  const unrelated = others.filter((one) => !atLostSite.includes(one));
  const sites = state.sites.filter((site) => hasOutage(site) && pathname !== paths.recover(site.name));
  // Both sites report the same broken link.
  const shown = sites.filter(
    (site, index) => index === 0 || site.status !== 'LinkDown' || sites[0].status !== 'LinkDown',
  );
  // The overview lists them itself.
  const nodes = (pathname === paths.overview || state.isStale ? [] : (state.zone?.status?.findings ?? [])).filter(
    (one) => one.reason === 'HostLost' && vmsDown(one),
  );
  return (
    <>
      {nodes.slice(0, 1).map((finding) => (
        <Banner key={finding.about?.name}>
          <NodeDownNotice finding={finding} />
        </Banner>
      ))}
      {unrelated.length > 0 && (
        <Banner>
          <Notice tone="danger" title={`VMs are down in ${count(unrelated.length, 'other deployment')}`} role="alert">
            <Outages deployments={unrelated} />
          </Notice>
        </Banner>
      )}
      {shown.map((site) => (
        <Banner key={site.name}>
          {isDown(site) ? (
            <SiteDownNotice site={site} elsewhere={atLostSite} />
          ) : (
            <Notice
              tone={site.status === 'Returning' ? 'info' : 'warning'}
              title={site.status === 'LinkDown' ? 'The replication link is down' : outageTitle(site)}
              role="alert"
            >
              {SITE_STATUS[site.status].detail} <Link to={paths.sites}>View health checks</Link>
            </Notice>
          )}
        </Banner>
      ))}
    </>
  );
}
