import {
  Button,
  Dropdown,
  DropdownItem,
  DropdownList,
  Label,
  Masthead,
  MastheadBrand,
  MastheadContent,
  MastheadMain,
  MastheadToggle,
  MenuToggle,
  PageToggleButton,
  Select,
  SelectList,
  SelectOption,
} from '@patternfly/react-core';
import { useContext, useState } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { request } from '../api/client';
import { endSession, reloadSession, useSession } from '../api/queries';
import { MoonIcon, QuestionCircleIcon, SunIcon, UserIcon } from '../components/icons';
import type { ConnectionStatus } from '../feed/connection';
import { pathsOf } from '../lib/paths';
import logo from './logo.svg';
import { ThemeContext } from './preferences';

const CONNECTION = {
  connecting: ['Connecting', undefined],
  live: ['Live', 'success'],
  stale: ['Stale', 'warning'],
  noControlPlane: ['Stale', 'warning'],
  disconnected: ['Offline', 'danger'],
} as const;

const LISTS = ['groups', 'vms', 'plans', 'operations', 'sites'];

function DeploymentSwitcher({ deployment }: { deployment: string }) {
  const { deployments } = useSession();
  const navigate = useNavigate();
  const section = useLocation().pathname.split('/')[3];
  const [isOpen, setOpen] = useState(false);
  const select = (name: string) => {
    setOpen(false);
    void navigate(pathsOf(name).overview + (LISTS.includes(section) ? `/${section}` : ''));
  };
  return (
    <Select
      isOpen={isOpen}
      onOpenChange={setOpen}
      selected={deployment}
      isScrollable
      onSelect={(_, name) => select(String(name))}
      toggle={(ref) => (
        <MenuToggle
          ref={ref}
          className="sr-switcher"
          aria-label={`Deployment: ${deployment}`}
          isExpanded={isOpen}
          onClick={() => {
            setOpen(!isOpen);
            if (!isOpen) void reloadSession();
          }}
        >
          <span className="sr-wide-only sr-subtle">Deployment: </span>
          {deployment}
        </MenuToggle>
      )}
    >
      <SelectList aria-label="Deployments">
        {deployments.map((name) => (
          <SelectOption key={name} value={name}>
            {name}
          </SelectOption>
        ))}
      </SelectList>
    </Select>
  );
}

const MANUAL = { 'site-manager': 'Documentation', runbook: 'Runbook', status: 'Status reference' };

function HelpMenu() {
  const { version } = useSession();
  const [isOpen, setOpen] = useState(false);
  return (
    <Dropdown
      isOpen={isOpen}
      onOpenChange={setOpen}
      popperProps={{ position: 'end' }}
      toggle={(ref) => (
        <MenuToggle
          ref={ref}
          variant="plain"
          aria-label="Help"
          isExpanded={isOpen}
          onClick={() => setOpen(!isOpen)}
          icon={<QuestionCircleIcon />}
        />
      )}
    >
      <DropdownList>
        {Object.entries(MANUAL).map(([page, title]) => (
          <DropdownItem key={page} to={`/docs/${page}`} isExternalLink>
            {title}
          </DropdownItem>
        ))}
        <DropdownItem isAriaDisabled>Site Recovery {version}</DropdownItem>
      </DropdownList>
    </Dropdown>
  );
}

function UserMenu() {
  const { user } = useSession();
  const [isOpen, setOpen] = useState(false);
  const logOut = () =>
    request<{ location?: string; notice?: string }>('DELETE', 'session').then(
      (next) => (next.location ? location.assign(next.location) : endSession(next.notice)),
      () => endSession('The server did not confirm the logout. Close the browser to end the session.'),
    );
  return (
    <Dropdown
      isOpen={isOpen}
      onOpenChange={setOpen}
      popperProps={{ position: 'end', maxWidth: '90vw' }}
      toggle={(ref) => (
        <MenuToggle
          ref={ref}
          variant="plain"
          aria-label={`User ${user}`}
          isExpanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          <UserIcon /> <span className="sr-user">{user}</span>
        </MenuToggle>
      )}
    >
      <DropdownList>
        <DropdownItem description={user} onClick={() => void logOut()}>
          Log out
        </DropdownItem>
      </DropdownList>
    </Dropdown>
  );
}

export function AppMasthead({
  deployment,
  status,
  isSidebarOpen,
  toggleSidebar,
}: {
  deployment?: string;
  status?: ConnectionStatus;
  isSidebarOpen: boolean;
  toggleSidebar: () => void;
}) {
  const theme = useContext(ThemeContext);
  return (
    <Masthead display={{ default: 'inline' }} className="sr-masthead">
      <MastheadMain>
        <MastheadToggle>
          <PageToggleButton
            isHamburgerButton
            aria-label="Navigation"
            isSidebarOpen={isSidebarOpen}
            onSidebarToggle={toggleSidebar}
          />
        </MastheadToggle>
        <MastheadBrand>
          <Link to="/" className="sr-brand" aria-label="Site Manager">
            <img src={logo} alt="" width={32} height={32} />
            <span className="sr-wide-only">Site Manager</span>
          </Link>
        </MastheadBrand>
      </MastheadMain>
      <MastheadContent className="sr-masthead-content">
        {deployment && <DeploymentSwitcher deployment={deployment} />}
        {status && (
          <span role="status" aria-label="Connection">
            <Label variant="outline" status={CONNECTION[status][1]}>
              {CONNECTION[status][0]}
            </Label>
          </span>
        )}
        <Button
          variant="plain"
          className="sr-push"
          aria-label={theme.isDark ? 'Use the light theme' : 'Use the dark theme'}
          icon={theme.isDark ? <SunIcon /> : <MoonIcon />}
          onClick={theme.toggle}
        />
        <HelpMenu />
        <UserMenu />
      </MastheadContent>
    </Masthead>
  );
}
