import { Button, PageSection } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { Notice } from '../components/Status';
import { Elapsed, Time } from '../components/Text';
import type { Snapshot } from '../feed/connection';
import { useDeployment } from '../feed/context';
import { count } from '../lib/format';
import { missingVms, recoveriesOf } from '../model/forecast';
import { hasOutage, isDown, otherSite, outageTitle, type Site, SITE_STATUS } from '../model/site';

const Banner = ({ children }: { children: ReactNode }) => (
  <PageSection hasBodyWrapper={false} className="sr-banner">
    {children}
  </PageSection>
);

export function ConnectionBanner({ status, updatedAt }: Snapshot) {
  if (status === 'live' || status === 'connecting') return null;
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
