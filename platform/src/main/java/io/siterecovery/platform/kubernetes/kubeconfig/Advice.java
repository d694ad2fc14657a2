package io.siterecovery.platform.kubernetes.kubeconfig;

/** The commands that fix a rejected kubeconfig. */
final class Advice {

  /** For a file that kubectl reads, but that is incomplete or written in an unusual way. */
  static final String EXPORT =
      "regenerate it with: kubectl config view --raw --flatten --minify > new.kubeconfig";

  /** For a credential that works on its owner's machine only. */
  static final String MAKE =
      "create a kubeconfig with a ServiceAccount token: deploy/make-kubeconfig > new.kubeconfig";

  private Advice() {}
}
