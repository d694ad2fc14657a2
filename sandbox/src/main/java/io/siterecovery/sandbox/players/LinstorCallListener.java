package io.siterecovery.sandbox.players;

/**
 * Is called at each stage of every call to LINSTOR's controller. The call waits for it, so a test
 * can end a process at exactly that moment.
 */
@FunctionalInterface
public interface LinstorCallListener {

  /** The progress of a call. */
  enum Stage {
    ASKED,
    /** Writes of all replicas are suspended. Snapshots only. */
    SUSPENDED,
    /** The call has been executed, but its response has not been sent yet. */
    DONE
  }

  /**
   * Called at a stage of a call.
   *
   * @param call as in {@code DELETE resource-definitions/disk-1}
   */
  void onCall(Stage stage, String call);
}
