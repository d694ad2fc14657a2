package io.siterecovery.sandbox.kubernetes.http;

import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;

/** Sends a container's log as it grows, until the container ends or the client leaves. */
public final class LogStream {

  private static final int INTERVAL_MILLIS = 100;

  private final Vertx vertx;
  private final PodLogs.Log log;
  private final HttpServerResponse response;
  private int sent;

  public LogStream(Vertx vertx, PodLogs.Log log, HttpServerResponse response) {
    this.vertx = vertx;
    this.log = log;
    this.response = response;
  }

  public void open() {
    response.setChunked(true).putHeader("Content-Type", "text/plain").writeHead();
    vertx.setPeriodic(0, INTERVAL_MILLIS, this::send);
  }

  private void send(long timer) {
    if (response.closed()) {
      vertx.cancelTimer(timer);
      return;
    }
    boolean complete = log.hasEnded();
    String text = log.text();
    if (text.length() > sent) {
      response.write(text.substring(sent));
      sent = text.length();
    }
    if (complete) {
      vertx.cancelTimer(timer);
      response.end();
    }
  }
}
