package io.siterecovery.failover.core.plan.model;

/** The name of an object at a site, written as {@code <namespace>/<name>}. */
public record SiteObjectName(String namespace, String name) {

  public static SiteObjectName parse(String text) {
    int slash = text.indexOf('/');
    return new SiteObjectName(text.substring(0, slash), text.substring(slash + 1));
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
