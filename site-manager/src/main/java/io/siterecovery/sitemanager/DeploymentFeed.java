package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.PersonalCalls.Answer;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream of the onboarding API for all browsers that show a deployment. It is opened with the
 * token of one of the viewers. If the API refuses that token, the viewer is disconnected, and the
 * token of the next one is used. Belongs to one context.
 */
final class DeploymentFeed {

    private static final Logger LOG = LoggerFactory.getLogger(DeploymentFeed.class);
    private static final long BATCH_MS = 50;
    private static final long BEAT_MS = 1_000;
    private static final long RECONNECT_MS = 1_000;

    /** The API sends a beat every second; a stream that is silent for longer is opened again. */
    private static final long SILENT_MS = 15_000;

    /** Interval of short answers to a browser behind a proxy that delays streams. */
    private static final long BRIEF_RETRY_MS = 2_000;

    /** How long the stream stays open after the last viewer has left, because most come back. */
    private static final long LINGER_MS = 10_000;

    private static final int BEATS_BETWEEN_CHECKS = 30;
    private static final int LARGEST_EVENT = 4 << 20;

    private final Vertx vertx;
    private final PersonalCalls calls;
    private final Sessions sessions;
    private final String deployment;
    private final Clock clock;
    private final Deque<FeedReader> viewers = new ArrayDeque<>();
    private final RiskHistory history = new RiskHistory();
    private final StringBuilder changes = new StringBuilder();
    private ShownResources resources = new ShownResources();
    private @Nullable FeedPart state;
    private boolean listed;
    private boolean connecting;
    private @Nullable HttpClientRequest upstream;

    /** Number of the present upstream. Data from an earlier one is ignored. */
    private int generation;

    private long heardAt;

    /**
     * Whether a control plane runs the deployment; null if the onboarding API does not report it.
     */
    private @Nullable Boolean led;

    private long timer;
    private int beats;

    DeploymentFeed(
            Vertx vertx, PersonalCalls calls, Sessions sessions, String deployment, Clock clock) {
        this.vertx = vertx;
        this.calls = calls;
        this.sessions = sessions;
        this.deployment = deployment;
        this.clock = clock;
    }

    /** Adds a browser. The caller has checked that this person may see the deployment. */
    void join(FeedReader viewer) {
        viewer.onGone(() -> leave(viewer));
        viewers.add(viewer);
        if (viewers.size() == 1) {
            if (upstream == null) {
                heardAt = clock.millis();
            }
            timer = vertx.setPeriodic(BEAT_MS, _ -> beat());
        }
        String retry = viewer.isBrief() ? "retry: " + BRIEF_RETRY_MS + "\n\n" : "";
        send(viewer, FeedPart.of(retry + beatText()));
        connect();
        if (listed) {
            sendAll(viewer);
        }
    }

    private void leave(FeedReader viewer) {
        if (viewers.remove(viewer) && viewers.isEmpty()) {
            vertx.cancelTimer(timer);
            vertx.setTimer(LINGER_MS, _ -> close());
        }
    }

    private void close() {
        if (viewers.isEmpty()) {
            disconnect();
            resources = new ShownResources();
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
        FeedReader with = viewers.getFirst();
        calls.stream(with.session().token(), "/deployments/" + deployment + "/resources")
                .compose(
                        request -> {
                            upstream = request;
                            return request.send();
                        })
                .onComplete(
                        response -> {
                            connecting = false;
                            if (viewers.isEmpty()) {
                                disconnect();
                            } else if (response.succeeded()) {
                                read(with, response.result());
                            } else {
                                lost("no answer");
                            }
                        });
    }

    private void read(FeedReader with, HttpClientResponse response) {
        int status = response.statusCode();
        if (status == 401 || status == 403 || status == 404) {
            dismiss(with, status, refusal(status));
            lost("refused with " + status);
            return;
        }
        if (status != 200) {
            lost("the onboarding API answered " + status);
            return;
        }
        resources.relist();
        int mine = generation;
        RecordParser events = RecordParser.newDelimited("\n\n", event -> take(mine, event));
        events.maxRecordSize(LARGEST_EVENT);
        events.exceptionHandler(_ -> ended(mine, "an event was too large"));
        response.handler(events);
        response.exceptionHandler(_ -> ended(mine, "the connection broke"));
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
        history.interrupted(heardAt);
        HttpClientRequest last = upstream;
        upstream = null;
        generation++;
        if (last != null) {
            last.reset();
        }
    }

    private void take(int stream, Buffer event) {
        if (stream != generation) {
            return;
        }
        String type = "";
        String data = "";
        for (String line : event.toString().split("\n", -1)) {
            if (line.startsWith("event: ")) {
                type = line.substring("event: ".length());
            } else if (line.startsWith("data: ")) {
                data = line.substring("data: ".length());
            }
        }
        if (type.isEmpty()) {
            // A comment only keeps the connection open.
            return;
        }
        heardAt = clock.millis();
        if (type.equals("resource")) {
            changed(data);
        } else if (type.equals("listed")) {
            String message = resources.listed();
            listed = true;
            history.goesOn(heardAt);
            history.keepOnly(resources.groups());
            changes.setLength(0);
            state = null;
            tellAll(message);
        } else if (type.equals("beat")) {
            led = new JsonObject(data).getBoolean("controlPlane");
        }
    }

    /** Sends the changes to browsers that have the state, and the whole state to the others. */
    private void tellAll(String message) {
        FeedPart part = FeedPart.of(message + historyText());
        for (FeedReader viewer : List.copyOf(viewers)) {
            if (viewer.isInformed()) {
                send(viewer, part);
            } else {
                sendAll(viewer);
            }
        }
    }

    private void changed(String data) {
        JsonObject resource = new JsonObject(data);
        history.seen(resource, heardAt);
        String event = resources.take(resource);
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
        if (viewer.isBrief()) {
            leave(viewer);
            viewer.end(all);
        } else {
            viewer.sendState(all);
        }
    }

    private String historyText() {
        return "event: history\ndata: " + history.shown(clock.millis()).encode() + "\n\n";
    }

    private void beat() {
        FeedPart beat = FeedPart.of(beatText());
        viewers.forEach(viewer -> send(viewer, beat));
        if (clock.millis() - heardAt > SILENT_MS && upstream != null) {
            heardAt = clock.millis();
            lost("the onboarding API is silent");
        }
        beats++;
        if (beats % BEATS_BETWEEN_CHECKS == 0) {
            checkViewers();
        }
    }

    /** The server's time, because a browser's clock may be wrong, and the age of the feed. */
    private String beatText() {
        long now = clock.millis();
        return "event: beat\ndata: {\"at\":"
                + now
                + ",\"silentMs\":"
                + Math.max(0, now - heardAt)
                + (led == null ? "" : ",\"led\":" + led)
                + "}\n\n";
    }

    private void checkViewers() {
        for (FeedReader viewer : List.copyOf(viewers)) {
            if (!sessions.isOpen(viewer.session())) {
                dismiss(viewer, 401, "You are logged out.");
                continue;
            }
            Answer answer =
                    calls.api(
                            viewer.session().token(),
                            HttpMethod.GET,
                            "/deployments/" + deployment,
                            null);
            if (answer.status() == 401 || answer.status() == 403 || answer.status() == 404) {
                dismiss(viewer, answer.status(), refusal(answer.status()));
            }
        }
    }

    private String refusal(int status) {
        return status == 401
                ? "Your token has expired. Log in again."
                : "Deployment " + deployment + " does not exist, or you may not see it.";
    }
}
