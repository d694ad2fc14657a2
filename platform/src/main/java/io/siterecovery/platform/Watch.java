package io.siterecovery.platform;

/** A running {@link KubernetesCluster#follow}. */
public interface Watch extends AutoCloseable {

  /**
   * The resource version up to which the handler has received every change, even after the watch is
   * closed; empty until the initial list is complete.
   */
  default String version() {
    return "";
  }

  /** No callback starts after this has returned on the handler's context. */
  @Override
  void close();
}
