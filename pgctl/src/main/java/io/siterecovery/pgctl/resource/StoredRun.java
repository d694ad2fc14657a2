package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A RecoveryRun as it was last read from the quorum cluster. */
public record StoredRun(ApiServer api, JsonNode resource) {

  /** Creates a run whose Failovers have the user's timeouts. */
  public static StoredRun create(
      ApiServer api, String namespace, String name, JsonNode spec, Settings settings) {
    var manifest =
        UserRequests.manifest(
            ResourceKind.RECOVERY_RUN, namespace, name, UserRequests.timeouts(settings), spec);
    UserRequests.create(api, ResourceKind.RECOVERY_RUN, manifest);
    return new StoredRun(api, manifest);
  }

  public String name() {
    return resource.at("/metadata/name").asText();
  }

  public String namespace() {
    return resource.at("/metadata/namespace").asText();
  }

  public String uid() {
    return resource.at("/metadata/uid").asText();
  }

  public String path() {
    return ApiServer.path(ResourceKind.RECOVERY_RUN, namespace(), name());
  }

  public RecoveryRunSpec spec() {
    return ResourceJson.spec(resource, RecoveryRunSpec.class);
  }

  /** All fields are unset until the control plane has read the run. */
  public RecoveryRunStatus status() {
    return ResourceJson.status(resource, RecoveryRunStatus.class)
        .orElseGet(() -> LenientRecords.status(resource, RecoveryRunStatus.class));
  }

  public List<RecoveryRunStatus.Step> steps() {
    return Objects.requireNonNullElse(status().steps(), List.of());
  }

  public boolean hasEnded() {
    return resource.path("status").has("state");
  }

  public void requireOpen() {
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
  public Optional<StoredRun> until(
      Predicate<StoredRun> wanted, Consumer<String> onError, @Nullable Duration timeout) {
    return new ObjectWatch(api, ResourceKind.RECOVERY_RUN, namespace(), name())
        .until(found -> wanted.test(new StoredRun(api, found)), onError, timeout)
        .map(found -> new StoredRun(api, found));
  }

  /** A {@code pgctl plan} command for this run, with the options that select it. */
  public String command(Connection clusters, String verb, String options) {
    return clusters.scoped("pgctl plan " + verb + " " + name() + options);
  }
}
