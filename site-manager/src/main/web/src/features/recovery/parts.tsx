import { type ReactNode, useContext } from 'react';
import { useDeployments } from '../../api/queries';
import { DialogHost } from '../../components/dialogs';
import { type Feed, FeedContext, useDeployment, useFeeds, useNow } from '../../feed/context';
import { vmsDown } from '../../model/finding';
import { roleIn, type Site } from '../../model/site';
import { type Share, shareOf } from '../../model/site-recovery';
import type { State } from '../../model/state';

/** Each one is a feed in the browser. */
const MAX_DEPLOYMENTS = 20;

export interface Part extends Share {
  name: string;
  feed: Feed;
  state: State;
}

/** The deployments that the user may see and that have groups to move off a site, the worst first. */
export function useParts(site: Site, emergency: boolean) {
  const own = useContext(FeedContext)!;
  const { name, state } = useDeployment();
  const now = useNow(60_000);
  const list = useDeployments();
  const sharing = (list.data?.items ?? [])
    .flatMap((one) => {
      const role = roleIn(one, state.zone?.spec[site.role]);
      // A failback of this deployment must not fail another one over.
      return one.name !== name && role && (emergency || role === site.role)
        ? [{ name: one.name, site: one.clusters![role].name, down: vmsDown(one.worstFinding) }]
        : [];
    })
    .sort((a, b) => b.down - a.down);
  const feeds = useFeeds(sharing.slice(0, MAX_DEPLOYMENTS).map((one) => one.name));
  const all = [
    { name, site: site.name, feed: own },
    ...sharing.map((one) => ({ ...one, feed: feeds.find((feed) => feed.connection.deployment === one.name) })),
  ].map((one) => ({ ...one, share: one.feed?.state && shareOf(one.feed.state, one.site, emergency, now) }));
  return {
    parts: all
      .flatMap(({ name, feed, share }): Part[] =>
        feed?.state && share ? [{ ...share, name, feed, state: feed.state }] : [],
      )
      .sort((a, b) => b.missing - a.missing),
    isLoading:
      list.isPending ||
      all.slice(1, MAX_DEPLOYMENTS + 1).some(({ feed }) => !feed || (!feed.state && feed.status === 'connecting')),
    /** The deployments that this page cannot speak for. */
    unknown: all.filter(({ share }) => !share).map((one) => one.name),
    isListComplete: !list.error && !list.data?.continue,
  };
}

/** Its children act on the deployment of this part, and not on the one in the URL. */
export const InPart = ({ part, children }: { part: Part; children: ReactNode }) => (
  <FeedContext value={part.feed}>
    <DialogHost>{children}</DialogHost>
  </FeedContext>
);
