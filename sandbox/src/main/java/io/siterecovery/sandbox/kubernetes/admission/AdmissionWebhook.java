package io.siterecovery.sandbox.kubernetes.admission;

/** Reviews each create and update before the admission policies do, as a mutating webhook does. */
public interface AdmissionWebhook {

  /** Throws an {@link io.siterecovery.sandbox.kubernetes.api.ApiError} to refuse the write. */
  void review(Attributes write);
}
