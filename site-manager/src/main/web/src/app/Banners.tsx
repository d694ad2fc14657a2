import { Button, PageSection } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { useDeployments } from '../api/queries';
import { Notice } from '../components/Status';
import { Elapsed, Time } from '../components/Text';
import type { ConnectionStatus } from '../feed/connection';
import { useDeployment, useNow } from '../feed/context';
import { count } from '../lib/format';
import { outageOf } from '../model/finding';
import { missingVms, recoveriesOf } from '../model/forecast';
import { hasOutage, isDown, otherSite, outageTitle, type Site, SITE_STATUS } from '../model/site';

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

function SiteDownNotice({ site }: { site: Site }) {
  const { paths, state } = useDeployment();
  const navigate = useNavigate();
  const missing = missingVms(
    recoveriesOf(site, otherSite(state.sites, site.name)?.name ?? '', state.groups, state.failovers),
  );
  return (
    <Notice tone={missing ? 'danger' : 'warning'} title={outageTitle(site)} role="alert">
      <div className="sr-spread">
        <span>
          Since <Time at={site.since} />.{' '}
          {missing
            ? `${count(missing, 'protected VM')} must be recovered.`
            : 'No protected VMs remain there, but new writes are not replicated.'}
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

export function OutageBanners() {
  const { paths, state } = useDeployment();
  const { pathname } = useLocation();
  const sites = state.sites.filter((site) => hasOutage(site) && pathname !== paths.recover(site.name));
  // Both sites report the same broken link.
  const shown = sites.filter(
    (site, index) => index === 0 || site.status !== 'LinkDown' || sites[0].status !== 'LinkDown',
  );
  return shown.map((site) => (
    <Banner key={site.name}>
      {isDown(site) ? (
        <SiteDownNotice site={site} />
      ) : (
        <Notice
          tone="warning"
          title={site.status === 'LinkDown' ? 'The replication link is down' : outageTitle(site)}
          role="alert"
        >
          {SITE_STATUS[site.status].detail} <Link to={paths.sites}>View health checks</Link>
        </Notice>
      )}
    </Banner>
  ));
}
