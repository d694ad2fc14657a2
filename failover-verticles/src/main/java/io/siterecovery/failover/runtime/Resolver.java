package io.siterecovery.failover.runtime;

import io.vertx.core.Future;
import java.util.List;

/** Asks the DNS server that the platform has configured for a deployment. */
public interface Resolver {
  /**
   * The targets of a name's records, without any caching. Fails if the server does not answer.
   *
   * @param type A, AAAA, CNAME or TXT
   */
  Future<List<String>> resolve(String name, String type);
}
