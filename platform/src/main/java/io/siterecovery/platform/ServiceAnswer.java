package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The response from an HTTP service.
 *
 * @param body a missing node if the response is not JSON
 */
public record ServiceAnswer(int code, JsonNode body) {

  public boolean isSuccess() {
    return code / 100 == 2;
  }
}
