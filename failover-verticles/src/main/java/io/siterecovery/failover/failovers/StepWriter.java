package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.OperationLog;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the steps of failovers, and reports them in logs and events. */
final class StepWriter {

  private static final Logger LOG = LoggerFactory.getLogger(StepWriter.class);

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final String namespace;
  private final FailoverStore store;
  private final OperationLog log;
  private final RequesterLookup requesters;

  StepWriter(DeploymentServices services, FailoverAdapters adapters) {
    this.runtime = services.runtime();
    this.views = services.views();
    this.namespace = services.tenant().namespace();
    this.store = adapters.store();
    this.log = adapters.log();
    this.requesters = new RequesterLookup(services.ports(), services.view(), ResourceKind.FAILOVER);
  }

  /** Starts looking up who requested a failover. */
  void lookUpRequester(Stored stored) {
    requesters.lookUp(ref(stored), stored.fact());
  }

  /** Stores the next state, and waits until that is done. */
  void moveTo(Stored stored, FailoverState next, Progress reported, FailoverMemory memory) {
    // A repair is not urgent, and its DRBD actions must name who approved them.
    boolean needsRequester = next instanceof Finished || stored.request().isReprotect();
    Progress progress =
        reported.of(
            needsRequester
                ? requesters.awaitOf(ref(stored), stored.fact())
                : requesters.of(ref(stored), stored.fact()));
    Instant now = runtime.now();
    memory.statusWriter.writtenAt(now);
    await(store.store(stored, next, progress, now));
    String from = stored.state().step().value();
    String to = next.step().value();
    if (from.equals(to) && stored.status().step() != null) {
      return;
    }

    GroupId group = group(stored, next);
    String message = FailoverStore.message(stored, next, progress);
    Map<String, String> details = FailoverStore.details(stored, next, progress);
    long epoch = views.epoch(group);
    runtime.report(() -> {
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("group", group)
          .addKeyValue("failover", stored.request().name())
          .addKeyValue("correlationid", stored.request().uid())
          .addKeyValue("from", from)
          .addKeyValue("to", to)
          .addKeyValue("reason", message)
          .log("failover step");
      log.step(group, stored.request().name(), stored.fact(), to, message, epoch, now, details);
    });
  }

  /** The group in the failover's plan or, without a plan, the group in its spec. */
  GroupId group(Stored stored, FailoverState next) {
    if (next instanceof Active active) {
      return active.accepted().group();
    }
    if (stored.state() instanceof Active active) {
      return active.accepted().group();
    }
    String named = stored.request().spec().protectionGroupNamespace();
    return new GroupId(
        named == null ? namespace : named, stored.request().spec().protectionGroup());
  }

  private ObjectRef ref(Stored stored) {
    return new ObjectRef(FactKey.QUORUM, ResourceKind.FAILOVER, namespace, stored.request().name());
  }
}
