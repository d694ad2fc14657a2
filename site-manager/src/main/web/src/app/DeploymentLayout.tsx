import { PageSection } from '@patternfly/react-core';
import { useEffect, useLayoutEffect, useMemo, useState, useSyncExternalStore } from 'react';
import { Link, Outlet, useParams } from 'react-router';
import { endSession } from '../api/queries';
import { DialogHost } from '../components/dialogs';
import { Empty, Loading, NoAccess } from '../components/States';
import { Connection } from '../feed/connection';
import { FeedContext, feedOf } from '../feed/context';
import { isOpen } from '../model/failover';

import { ConnectionBanner, OutageBanners } from './Banners';
import { rememberDeployment } from './preferences';
import { Shell } from './Shell';

/** The key discards all state of one deployment before the next one is shown. */
export function DeploymentLayout() {
  const { deployment = '' } = useParams();
  return <LiveDeployment key={deployment} name={deployment} />;
}

function LiveDeployment({ name }: { name: string }) {
  const [connection] = useState(() => new Connection(name));
  const snapshot = useSyncExternalStore(connection.subscribe, connection.snapshot);
  const feed = useMemo(() => feedOf(snapshot, connection), [snapshot, connection]);
  const { state, status, ended } = snapshot;

  // Opens the feed before the first layout, so that the state is transferred meanwhile.
  useLayoutEffect(() => connection.subscribe(() => undefined), [connection]);
  useEffect(() => rememberDeployment(name), [name]);
  useEffect(() => {
    if (ended?.status === 401) endSession(ended.message);
  }, [ended]);
  // The class is on the body, so that it also turns dialogs gray.
  useLayoutEffect(() => {
    document.body.classList.toggle('sr-stale', status !== 'live');
    return () => document.body.classList.remove('sr-stale');
  }, [status]);

  const running = state
    ? state.failovers.filter(isOpen).length + [...state.runs, ...state.tests].filter((one) => one.isOpen).length
    : 0;
  return (
    <FeedContext value={feed}>
      <Shell deployment={name} status={status} running={running}>
        {ended ? (
          <PageSection>
            <NoAccess level="h1" action={<Link to="/deployments">View your deployments</Link>}>
              {ended.message}
            </NoAccess>
          </PageSection>
        ) : (
          <>
            {status !== 'live' && status !== 'connecting' && (
              <ConnectionBanner deployment={name} status={status} updatedAt={snapshot.updatedAt} />
            )}
            {state ? (
              <DialogHost>
                <OutageBanners />
                <Outlet />
              </DialogHost>
            ) : (
              <PageSection>
                {status === 'live' || status === 'connecting' ? (
                  <Loading label={`Loading ${name}`} />
                ) : (
                  <Empty level="h1" title={`The state of ${name} is not available`}>
                    This page fills in as soon as it is. Until then, run <code>pgctl status</code>, which reads the
                    clusters directly.
                  </Empty>
                )}
              </PageSection>
            )}
          </>
        )}
      </Shell>
    </FeedContext>
  );
}
