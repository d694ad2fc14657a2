package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fans one onboarding API stream out to all browsers that display a deployment. The stream uses one
 * viewer's token. If the API rejects it, that viewer is disconnected and the next viewer's token is
 * used. Confined to one context.
 */
final class DeploymentFeed {

  private static final Logger LOG = LoggerFactory.getLogger(DeploymentFeed.class);
  private static final long BATCH_MS = 50;
  private static final long HEARTBEAT_MS = 1_000;
  private static final long RECONNECT_MS = 1_000;

  /** The API sends a heartbeat every second. A stream that is idle for this long is reopened. */
  private static final long IDLE_TIMEOUT_MS = 15_000;

  /** The polling interval for a browser behind a proxy that buffers streams. */
  private static final long POLL_INTERVAL_MS = 2_000;

  /** How long the stream stays open after the last viewer has left, because most come back. */
  static final long LINGER_MS = 10_000;

  private static final int HEARTBEATS_BETWEEN_CHECKS = 30;
  private static final Set<String> DETAILED =
      Set.of(
          "ProtectionGroup",
          "VirtualMachine",
          "PersistentVolumeClaim",
          "StorageClass",
          "TestFailover");

  private final Vertx vertx;
  private final UserClient calls;
  private final Sessions sessions;
  private final String deployment;
  private final Clock clock;
  private final Deque<FeedReader> viewers = new ArrayDeque<>();
  private final RiskHistory history = new RiskHistory();
  private final StringBuilder changes = new StringBuilder();
  private ConsoleResources resources = new ConsoleResources();
  private ResourceDetails incoming = new ResourceDetails(DETAILED);
  private @Nullable ResourceDetails details;
  private @Nullable FeedPart state;
  private boolean listed;
  private boolean connecting;
  private @Nullable HttpClientRequest upstream;

  /** Identifies the current upstream connection. Data from an earlier one is ignored. */
  private int generation;

  /** When the facts were last known to be current. Opening a stream says nothing about that. */
  private long lastEventAt;

  private long openedAt;

  /** Whether a control plane runs the deployment; null if the onboarding API does not report it. */
  private @Nullable Boolean controlPlaneRunning;

  private long heartbeatTimer = -1;
  private long lingerTimer = -1;
  private int heartbeats;

  DeploymentFeed(Vertx vertx, UserClient calls, Sessions sessions, String deployment, Clock clock) {
    this.vertx = vertx;
    this.calls = calls;
    this.sessions = sessions;
    this.deployment = deployment;
    this.clock = clock;
  }

  /** Adds a browser. The caller must have authorized the user to view the deployment. */
  void join(FeedReader viewer) {
    viewer.onGone(() -> leave(viewer));
    viewers.add(viewer);
    if (viewers.size() == 1) {
      if (upstream == null && !listed) {
        lastEventAt = clock.millis();
      }
      vertx.cancelTimer(lingerTimer);
      heartbeatTimer = vertx.setPeriodic(HEARTBEAT_MS, _ -> heartbeat());
    }
    String retry = viewer.isPolling() ? "retry: " + POLL_INTERVAL_MS + "\n\n" : "";
    send(viewer, FeedPart.of(retry + heartbeatText()));
    connect();
    if (listed) {
      sendAll(viewer);
    }
  }

  /** The resources as of the last complete list and its changes; null before that list. */
  @Nullable ResourceDetails details() {
    return details;
  }

  private void leave(FeedReader viewer) {
    if (viewers.remove(viewer) && viewers.isEmpty()) {
      vertx.cancelTimer(heartbeatTimer);
      lingerTimer = vertx.setTimer(LINGER_MS, _ -> close());
    }
  }

  private void close() {
    if (viewers.isEmpty()) {
      disconnect();
      resources = new ConsoleResources();
      incoming = new ResourceDetails(DETAILED);
      details = null;
      state = null;
      listed = false;
    }
  }

  private void dismiss(FeedReader viewer, int status, String message) {
    leave(viewer);
    JsonObject why = new JsonObject().put("status", status).put("message", message);
    viewer.end(FeedPart.of("event: ended\ndata: " + why.encode() + "\n\n"));
  }

  private void connect() {
    if (viewers.isEmpty() || connecting || upstream != null) {
      return;
    }
    connecting = true;
    openedAt = clock.millis();
    FeedReader with = viewers.getFirst();
    calls.stream(with.session().token(), "/deployments/" + deployment + "/resources")
        .compose(request -> {
          upstream = request;
          return request.send();
        })
        .onComplete(response -> {
          connecting = false;
          if (viewers.isEmpty()) {
            disconnect();
          } else if (response.succeeded()) {
            read(with, response.result());
          } else {
            lost("the onboarding API is unreachable");
          }
        });
  }

  private void read(FeedReader with, HttpClientResponse response) {
    int status = response.statusCode();
    if (status == 401 || status == 403 || status == 404) {
      dismiss(with, status, refusal(status));
      lost("the onboarding API rejected the token with HTTP " + status);
      return;
    }
    if (status != 200) {
      lost("the onboarding API returned HTTP " + status);
      return;
    }
    resources.relist();
    incoming = new ResourceDetails(DETAILED);
    int mine = generation;
    RecordParser events = RecordParser.newDelimited("\n\n", event -> onEvent(mine, event));
    events.maxRecordSize(ServerEvent.MAX_BYTES);
    events.exceptionHandler(_ -> ended(mine, "an event was too large"));
    response.handler(events);
    response.exceptionHandler(_ -> ended(mine, "the connection was lost"));
    response.endHandler(_ -> ended(mine, "the onboarding API ended the stream"));
  }

  private void ended(int stream, String reason) {
    if (stream == generation) {
      lost(reason);
    }
  }

  private void lost(String reason) {
    disconnect();
    if (!viewers.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("tenant", deployment)
          .addKeyValue("reason", reason)
          .log("feed interrupted");
      vertx.setTimer(RECONNECT_MS, _ -> connect());
    }
  }

  private void disconnect() {
    history.interrupted(lastEventAt);
    HttpClientRequest last = upstream;
    upstream = null;
    generation++;
    if (last != null) {
      last.reset();
    }
  }

  private void onEvent(int stream, Buffer event) {
    if (stream != generation) {
      return;
    }
    ServerEvent parsed = ServerEvent.parse(event);
    String type = parsed.type();
    String data = parsed.data();
    if (type.isEmpty()) {
      // A comment only keeps the connection open.
      return;
    }
    lastEventAt = clock.millis();
    if (type.equals("resource")) {
      changed(data);
    } else if (type.equals("listed")) {
      String message = resources.listed();
      listed = true;
      details = incoming;
      history.resumed(lastEventAt);
      history.retainOnly(resources.groups());
      changes.setLength(0);
      state = null;
      broadcast(message);
    } else if (type.equals("beat")) {
      controlPlaneRunning = new JsonObject(data).getBoolean("controlPlane");
    }
  }

  /** Sends the changes to browsers that have the state, and the whole state to the others. */
  private void broadcast(String message) {
    FeedPart part = FeedPart.of(message + historyText());
    for (FeedReader viewer : List.copyOf(viewers)) {
      if (viewer.hasSnapshot()) {
        send(viewer, part);
      } else {
        sendAll(viewer);
      }
    }
  }

  private void changed(String data) {
    JsonObject resource = new JsonObject(data);
    history.observe(resource, lastEventAt);
    incoming.apply(resource);
    String event = resources.apply(resource);
    if (event.isEmpty()) {
      return;
    }
    state = null;
    if (changes.isEmpty()) {
      vertx.setTimer(BATCH_MS, _ -> flush());
    }
    changes.append(event);
  }

  private void flush() {
    if (!changes.isEmpty()) {
      FeedPart part = FeedPart.of(changes.toString());
      changes.setLength(0);
      viewers.forEach(viewer -> send(viewer, part));
    }
  }

  private void send(FeedReader viewer, FeedPart part) {
    viewer.send(part, () -> sendAll(viewer));
  }

  private void sendAll(FeedReader viewer) {
    FeedPart all = state;
    if (all == null) {
      all = FeedPart.of(resources.all() + historyText());
      state = all;
    }
    if (viewer.isPolling()) {
      leave(viewer);
      viewer.end(all);
    } else {
      viewer.sendState(all);
    }
  }

  private String historyText() {
    return "event: history\ndata: " + history.shown(clock.millis()).encode() + "\n\n";
  }

  private void heartbeat() {
    FeedPart heartbeat = FeedPart.of(heartbeatText());
    viewers.forEach(viewer -> send(viewer, heartbeat));
    if (clock.millis() - Math.max(lastEventAt, openedAt) > IDLE_TIMEOUT_MS && upstream != null) {
      lost("no heartbeat from the onboarding API");
    }
    heartbeats++;
    if (heartbeats % HEARTBEATS_BETWEEN_CHECKS == 0) {
      checkViewers();
    }
  }

  /** The server's time, because a browser's clock may be wrong, and the age of the feed. */
  private String heartbeatText() {
    long now = clock.millis();
    return "event: beat\ndata: {\"at\":"
        + now
        + ",\"silentMs\":"
        + Math.max(0, now - lastEventAt)
        + (controlPlaneRunning == null ? "" : ",\"led\":" + controlPlaneRunning)
        + "}\n\n";
  }

  private void checkViewers() {
    for (FeedReader viewer : List.copyOf(viewers)) {
      if (!sessions.isOpen(viewer.session())) {
        dismiss(viewer, 401, "You have been logged out.");
        continue;
      }
      Response response =
          calls.api(viewer.session().token(), HttpMethod.GET, "/deployments/" + deployment, null);
      if (response.status() == 401 || response.status() == 403 || response.status() == 404) {
        dismiss(viewer, response.status(), refusal(response.status()));
      }
    }
  }

  private String refusal(int status) {
    return status == 401
        ? "Your token has expired. Log in again."
        : "Deployment " + deployment + " does not exist, or you do not have permission to view it.";
  }
}
