package io.siterecovery.pgctl.guest;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Follows the console log of one launcher pod in the background until the pod is gone, so that the
 * guest's last writes are known after the log has been deleted.
 */
public final class ConsoleReader implements AutoCloseable {

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofMillis(500);

  /** How long the last lines may take to arrive after the pod has ended. */
  private static final Duration LAST_LINES = Duration.ofSeconds(5);

  private final ApiServer api;
  private final String pod;
  private final String path;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile GuestLog log = GuestLog.EMPTY;
  private volatile String problem = "";
  private volatile boolean closed;

  private ConsoleReader(ApiServer api, String namespace, String pod) {
    this.api = api;
    this.pod = pod;
    this.path = ApiServer.path(ResourceKind.POD, namespace, pod);
  }

  public static ConsoleReader start(ApiServer api, String namespace, String pod) {
    ConsoleReader console = new ConsoleReader(api, namespace, pod);
    Thread.ofPlatform().daemon().name("console").start(console::follow);
    return console;
  }

  public String pod() {
    return pod;
  }

  /** What the guest has reported so far. */
  public GuestLog log() {
    return log;
  }

  /** The log of a guest that has stopped. */
  public GuestLog finalLog() {
    try {
      var _ = ended.await(LAST_LINES.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return log;
  }

  /** Why the log cannot be read at the moment. */
  public Optional<String> problem() {
    return Optional.of(problem).filter(text -> !text.isEmpty());
  }

  private void follow() {
    while (!closed) {
      try {
        read();
      } catch (Failure e) {
        if (e.kind() == Failure.Kind.NOT_FOUND && isGone()) {
          close();
        }
        problem = e.sentence();
      } catch (IOException e) {
        problem = "the connection to " + api.name() + " was lost";
      }
      LockSupport.parkNanos(closed ? 0 : RETRY.toNanos());
    }
    ended.countDown();
  }

  /** A kubelet also answers 404 for a pod that it does not know yet. */
  private boolean isGone() {
    try {
      return api.find(path).isEmpty();
    } catch (Failure unknown) {
      return false;
    }
  }

  /** Each request returns the log from its start. */
  private void read() throws IOException {
    String request = path + "/log?follow=true&container=" + TestGuest.CONSOLE_CONTAINER;
    try (var lines =
        new BufferedReader(
            new InputStreamReader(api.stream(request, READ_TIMEOUT), StandardCharsets.UTF_8))) {
      problem = "";
      GuestLog read = GuestLog.EMPTY;
      for (String line = lines.readLine(); line != null && !closed; line = lines.readLine()) {
        read = read.with(line);
        if (read.lastWrite() >= log.lastWrite()) {
          log = read;
        }
      }
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
