package io.siterecovery.pgctl.deployment.verify;

/** What one observation of the clusters says about the thing that a verification is waiting for. */
sealed interface VerifyState {

  VerifyState DONE = new Done();

  record Done() implements VerifyState {}

  /** It is making progress, or nothing says otherwise. */
  record Waiting(String on) implements VerifyState {}

  /** Something is wrong that can resolve itself, such as a connection that is not up yet. */
  record Blocked(String cause) implements VerifyState {}

  record Failed(String cause) implements VerifyState {}
}
