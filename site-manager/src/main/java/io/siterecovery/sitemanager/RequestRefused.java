package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.UserClient.Response;

/** Ends a request with a status and a message that the console shows. */
final class RequestRefused extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int status;

  RequestRefused(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /** Passes on the error of the onboarding API or of an API server. */
  static RequestRefused of(Response response) {
    return new RequestRefused(response.status() == 0 ? 502 : response.status(), response.message());
  }

  int status() {
    return status;
  }
}
