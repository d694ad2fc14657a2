package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows one object, also through an outage of its API server, because the operation behind the
 * object continues meanwhile.
 */
public final class ObjectWatch {

    /** The server ends a watch after this time, so a dead connection is noticed soon after it. */
    private static final Duration ROUND = Duration.ofSeconds(20);

    private static final Duration SILENCE = ROUND.plusSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final ApiServer api;
    private final ResourceKind kind;
    private final String namespace;
    private final String name;

    public ObjectWatch(ApiServer api, ResourceKind kind, String namespace, String name) {
        this.api = api;
        this.kind = kind;
        this.namespace = namespace;
        this.name = name;
    }

    /**
     * Waits for a state of the object.
     *
     * @param trouble called with the reason while the object cannot be read
     * @param timeout null to wait without a limit
     * @return the state; empty if the timeout ended first
     * @throws Failure if the object does not exist, or is deleted
     */
    public Optional<JsonNode> until(
            Predicate<JsonNode> wanted, Consumer<String> trouble, @Nullable Duration timeout) {
        long began = System.nanoTime();
        while (true) {
            Duration left = timeout == null ? ROUND : timeout.minusNanos(System.nanoTime() - began);
            if (left.isNegative() || left.isZero()) {
                return Optional.empty();
            }
            try {
                Optional<JsonNode> found = round(wanted, left.compareTo(ROUND) < 0 ? left : ROUND);
                if (found.isPresent()) {
                    return found;
                }
            } catch (Failure e) {
                if (e.kind() != Failure.Kind.UNREACHABLE && e.kind() != Failure.Kind.REFUSED) {
                    throw e;
                }
                trouble.accept(e.sentence());
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    private Optional<JsonNode> round(Predicate<JsonNode> wanted, Duration length) {
        JsonNode now = api.get(ApiServer.path(kind, namespace, name));
        if (wanted.test(now)) {
            return Optional.of(now);
        }
        String changes =
                ApiServer.path(kind, namespace)
                        + "?watch=true&fieldSelector=metadata.name%3D"
                        + name
                        + "&timeoutSeconds="
                        + Math.max(1, length.toSeconds())
                        + "&resourceVersion="
                        + now.path("metadata").path("resourceVersion").asText();
        try (var lines =
                new BufferedReader(
                        new InputStreamReader(
                                api.stream(changes, SILENCE), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode event = ResourceJson.mapper().readTree(line);
                JsonNode object = event.path("object");
                switch (event.path("type").asText()) {
                    case "DELETED" ->
                            throw new Failure(
                                    Failure.Kind.NOT_FOUND,
                                    kind.kind() + " " + name + " was deleted");
                    // The server has forgotten the changes since the last write of the object, and
                    // will say so until the next one. The object is read again meanwhile.
                    case "ERROR" -> {
                        LockSupport.parkNanos(RETRY.toNanos());
                        return Optional.empty();
                    }
                    default -> {
                        if (wanted.test(object)) {
                            return Optional.of(object);
                        }
                    }
                }
            }
        } catch (IOException e) {
            // The connection was lost or silent for too long, so the object is read again.
            return Optional.empty();
        }
        return Optional.empty();
    }
}
