package io.siterecovery.platform;

import java.util.Set;

/**
 * A watch event handler that has its own cache of objects. The client then need not track their
 * names, which would often take more memory than the cache itself. The handler may receive
 * unchanged objects again, and deletions of objects that it never received.
 */
public interface Keeper extends Follower {

  /** The cached objects. Any that are missing from a relist are reported as deleted. */
  Set<ObjectName> kept();
}
