package io.siterecovery.sitemanager;

import io.vertx.core.buffer.Buffer;

/**
 * One server-sent event of the onboarding API.
 *
 * @param type empty for a comment, which only keeps the connection open
 */
record ServerEvent(String type, String data) {

  static final int MAX_BYTES = 4 << 20;

  static ServerEvent parse(Buffer event) {
    String type = "";
    String data = "";
    for (String line : event.toString().split("\n", -1)) {
      if (line.startsWith("event: ")) {
        type = line.substring("event: ".length());
      } else if (line.startsWith("data: ")) {
        data = line.substring("data: ".length());
      }
    }
    return new ServerEvent(type, data);
  }
}
