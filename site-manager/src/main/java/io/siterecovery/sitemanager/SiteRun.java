package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.siterecovery.model.SecretText;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Creates a RecoveryRun, and reads which Failovers it has created. Those do not wait for this: it
 * only tells the console what to show.
 *
 * @param runs the path of the deployment's RecoveryRuns
 */
record SiteRun(Vertx vertx, UserClient calls, SecretText token, String runs) {

    private static final long READ_INTERVAL_MS = 250;

    /** A control plane that knows runs accepts one within a second. An older one never does. */
    private static final int READS_UNTIL_WITHDRAWN = 40;

    private static final int MAX_READS = 160;

    /** The name of each group's Failover; empty if the run cannot be created, or is refused. */
    JsonObject start(JsonObject run) {
        String path = runs + "/" + run.getJsonObject("metadata").getString("name");
        Response latest = calls.cluster(token, HttpMethod.POST, runs, run);
        for (int read = 1;
                read <= MAX_READS && latest.ok() && !hasCreatedFailovers(status(latest));
                read++) {
            if (read > READS_UNTIL_WITHDRAWN
                    && status(latest).isEmpty()
                    && withdraw(path, latest.body())) {
                break;
            }
            await(vertx.timer(READ_INTERVAL_MS));
            latest = calls.cluster(token, HttpMethod.GET, path, null);
        }
        JsonObject failovers = new JsonObject();
        steps(status(latest)).stream()
                .filter(step -> step.containsKey("childUid"))
                .forEach(step -> failovers.put(step.getString("name"), step.getString("child")));
        return failovers;
    }

    /**
     * A run acts only after it has stored a status, so one that is deleted unchanged has done
     * nothing.
     */
    private boolean withdraw(String path, JsonObject run) {
        JsonObject unchanged =
                JsonObject.of(
                        "resourceVersion",
                        run.getJsonObject("metadata").getString("resourceVersion"));
        return calls.cluster(
                        token,
                        HttpMethod.DELETE,
                        path,
                        JsonObject.of(
                                "apiVersion",
                                "v1",
                                "kind",
                                "DeleteOptions",
                                "preconditions",
                                unchanged))
                .ok();
    }

    private static boolean hasCreatedFailovers(JsonObject status) {
        return status.containsKey("state")
                || (status.containsKey("committedAt")
                        && steps(status).stream()
                                .allMatch(
                                        step ->
                                                step.containsKey("childUid")
                                                        || !"Running"
                                                                .equals(step.getString("state"))));
    }

    private static JsonObject status(Response run) {
        return run.ok() ? run.body().getJsonObject("status", new JsonObject()) : new JsonObject();
    }

    private static List<JsonObject> steps(JsonObject status) {
        return status.getJsonArray("steps", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }
}
