import { createContext, useContext, useEffect, useState } from 'react';
import { serverNow, useDeploymentSettings } from '../api/queries';
import type { Permission } from '../api/types';
import { pathsOf } from '../lib/paths';
import { asStale } from '../model/state';
import { Connection, type Snapshot } from './connection';

export type Feed = Snapshot & { connection: Connection };

export const FeedContext = createContext<Feed | undefined>(undefined);

export function feedOf(snapshot: Snapshot, connection: Connection): Feed {
  const isCurrent = snapshot.status === 'live' || snapshot.status === 'connecting';
  return { ...snapshot, state: snapshot.state && !isCurrent ? asStale(snapshot.state) : snapshot.state, connection };
}

/** Follows other deployments than the one in the URL. */
export function useFeeds(deployments: string[]): Feed[] {
  const [feeds, setFeeds] = useState<ReadonlyMap<string, Feed>>(new Map());
  const names = [...deployments].sort().join(' ');
  useEffect(() => {
    const stops = names
      .split(' ')
      .filter(Boolean)
      .map((name) => {
        const connection = new Connection(name, true);
        return connection.subscribe(() =>
          setFeeds((all) => new Map(all).set(name, feedOf(connection.snapshot(), connection))),
        );
      });
    return () => stops.forEach((stop) => stop());
  }, [names]);
  return deployments.flatMap((name) => feeds.get(name) ?? []);
}

/** The deployment in the URL. Its views are rendered only once the state has arrived. */
export function useDeployment() {
  const feed = useContext(FeedContext);
  if (!feed?.state) throw new Error('useDeployment requires the state of a deployment');
  const { connection, state, history } = feed;
  return { name: connection.deployment, paths: pathsOf(connection.deployment), connection, state, history };
}

const DENIED: Record<Permission, string> = {
  order: 'start failovers',
  cancel: 'cancel failovers',
  test: 'run test failovers',
  clear: 'clean up test failovers',
  cordon: 'change maintenance mode',
  change: 'change this deployment',
  rotate: 'rotate credentials',
  replaceSite: 'replace a site',
  editGroups: 'edit groups on the quorum cluster',
  protect: 'replicate VMs',
  editPlans: 'edit recovery plans',
  runPlans: 'run recovery plans',
  decide: 'answer recovery runs',
};

/** Returns why the user cannot do something, or undefined if they can. The server checks again. */
export function useDenial() {
  const { data, error } = useDeploymentSettings(useDeployment().name);
  return (permission: Permission): string | undefined => {
    if (!data) return error ? `Your permissions could not be checked: ${error.message}` : 'Checking your permissions…';
    return data.may[permission] ? undefined : `You do not have permission to ${DENIED[permission]}.`;
  };
}

/** The server's time. Only the calling component is rendered again when it advances. */
export function useNow(intervalMs: number | false): number {
  const now = useContext(FeedContext)?.connection.now ?? serverNow;
  const [, setTicks] = useState(0);
  useEffect(() => {
    if (!intervalMs) return;
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs]);
  return now();
}
