package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A RecoveryRun as it was last read from the quorum cluster. */
record StoredRun(ApiServer api, JsonNode resource) {

    /** Creates a run whose Failovers have the user's timeouts. */
    static StoredRun create(
            ApiServer api, String namespace, String name, JsonNode spec, Settings settings) {
        var manifest =
                Requests.manifest(
                        ResourceKind.RECOVERY_RUN,
                        namespace,
                        name,
                        Requests.timeouts(settings),
                        spec);
        Requests.create(api, ResourceKind.RECOVERY_RUN, manifest);
        return new StoredRun(api, manifest);
    }

    String name() {
        return resource.at("/metadata/name").asText();
    }

    String namespace() {
        return resource.at("/metadata/namespace").asText();
    }

    String uid() {
        return resource.at("/metadata/uid").asText();
    }

    String path() {
        return ApiServer.path(ResourceKind.RECOVERY_RUN, namespace(), name());
    }

    RecoveryRunSpec spec() {
        return ResourceJson.spec(resource, RecoveryRunSpec.class);
    }

    /** All fields are unset until the control plane has read the run. */
    RecoveryRunStatus status() {
        return ResourceJson.status(resource, RecoveryRunStatus.class)
                .orElseGet(() -> LenientRecords.status(resource, RecoveryRunStatus.class));
    }

    List<RecoveryRunStatus.Step> steps() {
        return Objects.requireNonNullElse(status().steps(), List.of());
    }

    boolean hasEnded() {
        return resource.path("status").has("state");
    }

    void requireOpen() {
        if (hasEnded()) {
            throw new Failure(
                    Failure.Kind.REFUSED,
                    "run %s has already finished: %s".formatted(name(), status().message()));
        }
    }

    /**
     * @param timeout null to wait without a limit
     * @return empty on timeout
     */
    Optional<StoredRun> until(
            Predicate<StoredRun> wanted, Consumer<String> onError, @Nullable Duration timeout) {
        return new ObjectWatch(api, ResourceKind.RECOVERY_RUN, namespace(), name())
                .until(found -> wanted.test(new StoredRun(api, found)), onError, timeout)
                .map(found -> new StoredRun(api, found));
    }

    /** A {@code pgctl plan} command for this run, with the options that select it. */
    String command(Connection clusters, String verb, String options) {
        return clusters.scoped("pgctl plan " + verb + " " + name() + options);
    }
}
