package io.siterecovery.sandbox.kubernetes.api;

/** The kubelets behind the {@code log} subresource of pods. */
public interface PodLogs {

  /** The log of one container, which only grows. */
  interface Log {

    String text();

    /** True once the container has ended, and the text is complete. */
    boolean hasEnded();
  }

  /**
   * @throws ApiError if the container has no log, or its node is unreachable
   */
  Log of(String namespace, String pod, String container);
}
