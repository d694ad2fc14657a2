package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Prints each phase of an object once, until it reaches a terminal state. */
final class PhaseProgress {

    private static final String WAITING = "waiting for the control plane";

    private final Terminal terminal;
    private final Predicate<JsonNode> over;
    private String lastPhase = "";

    /**
     * @param over whether a status is terminal
     */
    PhaseProgress(Terminal terminal, Predicate<JsonNode> over) {
        this.terminal = terminal;
        this.over = over;
    }

    /** Returns the final status; empty on timeout. */
    Optional<JsonNode> follow(
            ApiServer api,
            ResourceKind kind,
            String namespace,
            String name,
            @Nullable Integer seconds) {
        try (StatusLine waitingLine = new StatusLine(terminal, WAITING)) {
            return new ObjectWatch(api, kind, namespace, name)
                    .until(
                            observed -> {
                                JsonNode status = observed.path("status");
                                boolean last = over.test(status);
                                print(last ? lastPhase : status.path("phase").asText(""));
                                waitingLine.update(status.path("message").asText(WAITING));
                                return last;
                            },
                            waitingLine::update,
                            seconds == null ? null : Duration.ofSeconds(seconds))
                    .map(observed -> observed.path("status"));
        }
    }

    private void print(String phase) {
        if (!phase.isEmpty() && !phase.equals(lastPhase)) {
            terminal.step(phase);
            lastPhase = phase;
        }
    }
}
