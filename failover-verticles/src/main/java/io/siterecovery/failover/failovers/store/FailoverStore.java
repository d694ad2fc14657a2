package io.siterecovery.failover.failovers.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Stores each operation as a Failover in {@code dr-<d>}. A state is always stored before its
 * effects run.
 */
public final class FailoverStore {

  private final ResourceStore<FailoverSpec, FailoverStatus> failovers;

  public FailoverStore(ResourceStore<FailoverSpec, FailoverStatus> failovers) {
    this.failovers = failovers;
  }

  /** Stores the next state if the Failover has not changed since it was read. */
  public Future<Void> store(Stored stored, FailoverState next, Progress progress, Instant now) {
    return replace(stored, ResourceJson.write(FailoverStatuses.write(stored, next, progress, now)));
  }

  /** Replaces the loss of a finished Failover, if that has not changed since it was read. */
  public Future<Void> storeLoss(Stored stored, DataLoss loss) {
    return replace(stored, FailoverStatuses.withLoss(stored, loss));
  }

  private Future<Void> replace(Stored stored, ObjectNode status) {
    return write(
        stored.request().name(),
        object -> object.writeStatus(stored.fact().meta().resourceVersion(), status));
  }

  /** Whether the Failover has our finalizer. */
  public static boolean hasFinalizer(CustomResourceFact failover) {
    return failover.finalizers().contains(ApiGroups.FINALIZER);
  }

  /** Adds our finalizer. The Failover is then deleted only after {@link #removeFinalizer}. */
  public Future<Void> addFinalizer(String name, CustomResourceFact failover) {
    return write(name, object -> object.addFinalizer(failover));
  }

  public Future<Void> removeFinalizer(String name, CustomResourceFact failover) {
    return write(name, object -> object.removeFinalizer(failover));
  }

  /** If a write failed because the Failover has changed, reads it again for the view. */
  private Future<Void> write(String name, Function<ResourceHandle, Future<?>> call) {
    ResourceHandle object = failovers.named(name);
    return call.apply(object)
        .<Void>mapEmpty()
        .recover(e ->
            e instanceof KubernetesFailure f && f.reason() == Reason.CONFLICT
                ? object.read().compose(_ -> Future.failedFuture(e))
                : Future.failedFuture(e));
  }

  /** Reads a Failover from the API server. */
  public Future<Optional<CustomResourceFact>> read(String name) {
    return failovers.named(name).read();
  }

  /** The Failover from the view, which may lag. */
  public Optional<CustomResourceFact> cached(String name) {
    return failovers.cached(name).map(TypedResource::fact);
  }

  /** The plan of a state, if it has one. */
  public static Optional<AcceptedFailover> planOf(FailoverState state) {
    return Optional.ofNullable(FailoverStatuses.planOf(state));
  }

  /** Whether storing the same state again would change the message or the progress. */
  public boolean wouldChange(Stored stored, FailoverState same, Progress progress) {
    return !message(stored, same, progress).equals(stored.status().message())
        || !Objects.equals(
            FailoverStatuses.manualCommands(same, progress), stored.status().manualCommands())
        || (progress.discardedBytes() != null && stored.status().discardedBytes() == null)
        || (!progress.members().isEmpty()
            && !progress.members().equals(stored.status().virtualMachines()));
  }

  /** The message that is stored with a state. */
  public static String message(Stored stored, FailoverState next, Progress progress) {
    DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
    return FailoverStatuses.message(stored.request(), next, loss, progress.blockedBy());
  }

  /** Data loss and overrides as key-value pairs, for event consumers. */
  public static Map<String, String> details(Stored stored, FailoverState next, Progress progress) {
    DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
    Map<String, String> details = new LinkedHashMap<>();
    String requester = FailoverStatuses.orderedBy(stored.status(), progress);
    if (requester != null) {
      details.put("orderedBy", requester);
    }
    if (progress.client() != null) {
      details.put("forcedThrough", progress.client() + " (unverified)");
    }
    if (loss != null) {
      details.put("dataLoss", loss.verdict());
      if (loss.bytes() != null) {
        details.put("dataLossBytes", loss.bytes().toString());
      }
      if (loss.since() != null) {
        details.put("inSyncAt", loss.since().toString());
      }
    }
    return details;
  }
}
