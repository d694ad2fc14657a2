package io.siterecovery.platform.kubernetes.transport;

import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.util.function.BiConsumer;

/** Adds the credential and the other headers that each request has. */
record RequestHeaders(Authorization authorization) implements Interceptor {

  @Override
  public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
    addTo(builder::setHeader);
    if (request.headers("Accept").isEmpty()) {
      // KubeVirt's subresources have no response body, and answer 406 to JSON alone.
      builder.setHeader("Accept", "application/json, */*");
    }
  }

  void addTo(BiConsumer<String, String> headers) {
    headers.accept("User-Agent", "site-recovery");
    String credential = authorization.header();
    if (credential != null) {
      headers.accept("Authorization", credential);
    }
  }
}
