import {
  Badge,
  Nav,
  NavGroup,
  NavItem,
  Page,
  PageSidebar,
  PageSidebarBody,
  SkipToContent,
} from '@patternfly/react-core';
import { type ReactNode, useEffect, useState, useSyncExternalStore } from 'react';
import { Link, Outlet, useLocation } from 'react-router';
import { useSession } from '../api/queries';
import { DialogHost } from '../components/dialogs';
import type { ConnectionStatus } from '../feed/connection';
import { pathsOf } from '../lib/paths';
import { AppMasthead } from './AppMasthead';
import { preferredDeployment } from './preferences';

const MAIN = 'main-content';

/** From this width on, PatternFly shows the sidebar beside the content instead of over it. */
const wide = matchMedia('(min-width: 75rem)');
const onResize = (listener: () => void) => {
  wide.addEventListener('change', listener);
  return () => wide.removeEventListener('change', listener);
};

function Navigation({ deployment, running }: { deployment?: string; running: number }) {
  const { pathname } = useLocation();
  const item = (label: ReactNode, to: string, isActive: boolean) => (
    <NavItem isActive={isActive}>
      <Link to={to}>{label}</Link>
    </NavItem>
  );
  const paths = pathsOf(deployment ?? '');
  const section = pathname.startsWith(paths.overview) ? (pathname.split('/')[3] ?? '') : undefined;
  return (
    <Nav aria-label="Main">
      {deployment && (
        <NavGroup title="Disaster recovery">
          {item('Overview', paths.overview, section === '')}
          {item('Protection groups', paths.groups, section === 'groups')}
          {item('Virtual machines', paths.vms, section === 'vms')}
          {item('Recovery plans', paths.plans, section === 'plans')}
          {item(
            <>Operations {running > 0 && <Badge screenReaderText="running">{running}</Badge>}</>,
            paths.operations,
            ['operations', 'failovers', 'runs'].includes(section ?? ''),
          )}
          {item('Sites', paths.sites, ['sites', 'recover', 'evacuate'].includes(section ?? ''))}
        </NavGroup>
      )}
      <NavGroup title="Administration">
        {item('Deployments', '/deployments', /^\/(deployments\/?|onboard)$/.test(pathname))}
      </NavGroup>
    </Nav>
  );
}

export function Shell({
  deployment,
  status,
  running = 0,
  children,
}: {
  deployment?: string;
  status?: ConnectionStatus;
  running?: number;
  children: ReactNode;
}) {
  const { pathname } = useLocation();
  const isWide = useSyncExternalStore(onResize, () => wide.matches);
  const [isCollapsed, setCollapsed] = useState(false);
  // On a phone, the sidebar covers the view, so it closes when a link is followed.
  const [openedAt, setOpenedAt] = useState<string>();
  if (openedAt && openedAt !== pathname) setOpenedAt(undefined);
  const isOpen = isWide ? !isCollapsed : openedAt === pathname;
  const toggle = () => (isWide ? setCollapsed(isOpen) : setOpenedAt(isOpen ? undefined : pathname));
  useEffect(() => {
    document.getElementById(MAIN)?.scrollTo(0, 0);
  }, [pathname]);
  return (
    <Page
      mainContainerId={MAIN}
      mainTabIndex={0}
      isContentFilled
      // Without this callback, the page does not notice a narrow screen, and never slides the sidebar in.
      onPageResize={() => {}}
      skipToContent={
        <SkipToContent
          href={`#${MAIN}`}
          onClick={(event) => {
            event.preventDefault();
            document.getElementById(MAIN)?.focus();
          }}
        >
          Skip to content
        </SkipToContent>
      }
      masthead={<AppMasthead deployment={deployment} status={status} isSidebarOpen={isOpen} toggleSidebar={toggle} />}
      sidebar={
        <PageSidebar isSidebarOpen={isOpen}>
          <PageSidebarBody>{isOpen && <Navigation deployment={deployment} running={running} />}</PageSidebarBody>
        </PageSidebar>
      }
    >
      {children}
    </Page>
  );
}

/** The frame of views that concern no single deployment. */
export function PlatformLayout() {
  return (
    <Shell deployment={preferredDeployment(useSession())}>
      <DialogHost>
        <Outlet />
      </DialogHost>
    </Shell>
  );
}
