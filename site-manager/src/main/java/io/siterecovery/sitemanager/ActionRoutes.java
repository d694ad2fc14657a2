package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sitemanager.Sessions.Session;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles the actions that users take in the console. Each is one call with the user's own token.
 */
final class ActionRoutes {

    /** An action, and the permission that it requires in {@code dr-<d>}. */
    private enum Action {
        ORDER("create", "failovers", "fail over groups in"),
        CANCEL("patch", "failovers", "cancel failovers in"),
        FORGET("delete", "failovers", "delete dry runs in"),
        TEST("create", "testfailovers", "run test failovers in"),
        CLEAR("delete", "testfailovers", "clean up test failovers in"),
        CORDON("update", "protectionzones/cordon", "cordon or uncordon");

        private final String verb;
        private final String resource;
        private final String words;

        Action(String verb, String resource, String words) {
            this.verb = verb;
            this.resource = resource;
            this.words = words;
        }
    }

    private final UserClient calls;
    private final RequestTimestamps times;

    ActionRoutes(UserClient calls, Clock clock) {
        this.calls = calls;
        this.times = new RequestTimestamps(clock);
    }

    /**
     * The actions that a user is allowed to perform; the console shows buttons only for these. If
     * an access review fails, its error is returned and the console retries.
     */
    Response permissions(Session session, String deployment) {
        Map<Action, Future<Response>> answers = new EnumMap<>(Action.class);
        for (Action deed : Action.values()) {
            answers.put(deed, reviewAccess(session, deployment, deed));
        }
        JsonObject rights = new JsonObject();
        for (Map.Entry<Action, Future<Response>> each : answers.entrySet()) {
            Response answer = await(each.getValue());
            if (!answer.ok()) {
                return answer;
            }
            rights.put(each.getKey().name().toLowerCase(Locale.ROOT), isAllowed(answer));
        }
        return new Response(200, rights);
    }

    private Future<Response> reviewAccess(Session session, String deployment, Action deed) {
        String[] resource = deed.resource.split("/", 2);
        JsonObject attributes =
                new JsonObject()
                        .put("namespace", namespace(deployment))
                        .put("group", ResourceKind.FAILOVER.group())
                        .put("resource", resource[0])
                        .put("subresource", resource.length > 1 ? resource[1] : "")
                        .put("verb", deed.verb);
        JsonObject question =
                new JsonObject()
                        .put("apiVersion", "authorization.k8s.io/v1")
                        .put("kind", "SelfSubjectAccessReview")
                        .put("spec", new JsonObject().put("resourceAttributes", attributes));
        return calls.clusterLater(
                session.token(),
                HttpMethod.POST,
                "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                question);
    }

    private static boolean isAllowed(Response answer) {
        return answer.body().getJsonObject("status", new JsonObject()).getBoolean("allowed", false);
    }

    /**
     * Checks the permission before a write, because the API server's error names only a verb and a
     * resource.
     */
    private boolean permitted(RoutingContext context, Action deed) {
        String deployment = SiteManager.name(context, "deployment");
        Response answer = await(reviewAccess(SiteManager.session(context), deployment, deed));
        if (!answer.ok()) {
            SiteManager.refuseAs(context, answer);
            return false;
        }
        boolean permitted = isAllowed(answer);
        if (!permitted) {
            SiteManager.refuse(
                    context,
                    403,
                    "you do not have permission to " + deed.words + " deployment " + deployment);
        }
        return permitted;
    }

    void failover(RoutingContext context) {
        if (permitted(context, Action.ORDER)) {
            create(
                    context,
                    ResourceKind.FAILOVER,
                    FailoverRequests.of(
                            SiteManager.body(context),
                            SiteManager.session(context).name(),
                            times.next()));
        }
    }

    /**
     * Answers with the Failovers that the run has created, by group. The console requests the
     * others one by one, so that a missing CRD or permission never blocks a recovery.
     */
    void run(RoutingContext context) {
        if (permitted(context, Action.ORDER)) {
            Session session = SiteManager.session(context);
            JsonObject run =
                    FailoverRequests.run(SiteManager.body(context), session.name(), times.next());
            JsonObject failovers =
                    new SiteRun(
                                    context.vertx(),
                                    calls,
                                    session.token(),
                                    path(context, ResourceKind.RECOVERY_RUN))
                            .start(run);
            SiteManager.json(context, 200, new JsonObject().put("failovers", failovers));
        }
    }

    void test(RoutingContext context) {
        if (permitted(context, Action.TEST)) {
            create(
                    context,
                    ResourceKind.TEST_FAILOVER,
                    FailoverRequests.test(
                            SiteManager.body(context),
                            SiteManager.session(context).name(),
                            times.next()));
        }
    }

    private void create(RoutingContext context, ResourceKind kind, JsonObject object) {
        Response answer = cluster(context, HttpMethod.POST, path(context, kind), object);
        if (answer.ok()) {
            String name = object.getJsonObject("metadata").getString("name");
            SiteManager.json(context, 201, new JsonObject().put("name", name));
        } else {
            SiteManager.refuseAs(context, answer);
        }
    }

    void cancel(RoutingContext context) {
        if (permitted(context, Action.CANCEL)) {
            String path =
                    path(context, ResourceKind.FAILOVER)
                            + "/"
                            + SiteManager.name(context, "failover");
            JsonObject patch = new JsonObject().put("spec", new JsonObject().put("cancel", true));
            done(context, cluster(context, HttpMethod.PATCH, path, patch));
        }
    }

    /** Deletes a dry run that the console created. Real Failovers are kept as history. */
    void deleteDryRun(RoutingContext context) {
        String failover = SiteManager.name(context, "failover");
        if (!FailoverRequests.isDryRun(failover)) {
            SiteManager.refuse(
                    context, 403, "only dry runs created by Site Manager can be deleted here");
        } else if (permitted(context, Action.FORGET)) {
            String path = path(context, ResourceKind.FAILOVER) + "/" + failover;
            done(context, cluster(context, HttpMethod.DELETE, path, null));
        }
    }

    /** Deletes a TestFailover. Its copies are deleted with it. */
    void deleteTest(RoutingContext context) {
        if (permitted(context, Action.CLEAR)) {
            String path =
                    path(context, ResourceKind.TEST_FAILOVER)
                            + "/"
                            + SiteManager.name(context, "test");
            done(context, cluster(context, HttpMethod.DELETE, path, null));
        }
    }

    /** The onboarding API validates the body and authorizes the request again. */
    void cordon(RoutingContext context) {
        if (permitted(context, Action.CORDON)) {
            done(
                    context,
                    calls.api(
                            SiteManager.session(context).token(),
                            HttpMethod.POST,
                            "/deployments/" + SiteManager.name(context, "deployment") + ":cordon",
                            SiteManager.body(context)));
        }
    }

    private Response cluster(
            RoutingContext context, HttpMethod method, String path, @Nullable JsonObject body) {
        return calls.cluster(SiteManager.session(context).token(), method, path, body);
    }

    private static void done(RoutingContext context, Response answer) {
        if (answer.ok()) {
            SiteManager.json(context, 200, new JsonObject());
        } else {
            SiteManager.refuseAs(context, answer);
        }
    }

    private static String path(RoutingContext context, ResourceKind kind) {
        return "/apis/"
                + kind.apiVersion()
                + "/namespaces/"
                + namespace(SiteManager.name(context, "deployment"))
                + "/"
                + kind.plural();
    }

    private static String namespace(String deployment) {
        return "dr-" + deployment;
    }
}
