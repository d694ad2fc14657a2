package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.Selection;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.InvalidGroups;
import io.siterecovery.failover.view.InvalidGroups.InvalidGroup;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.NetworkFacts;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.UnprotectedVm;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the validation errors of an invalid ProtectionGroup to its status. At a site, {@link
 * GroupStatuses} does so instead if the group has a last valid definition.
 */
public final class InvalidGroupReports implements Capability {

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final InvalidGroups invalidGroups;
  private final GroupObjects objects;
  private final NetworkFacts network;
  private final ReconcileLoop loop;

  public InvalidGroupReports(DeploymentServices services) {
    this.runtime = services.runtime();
    this.views = services.views();
    this.invalidGroups = new InvalidGroups(services.view(), services.tenant());
    this.objects = services.groupObjects();
    this.network = services.view().network();
    this.loop = runtime.loop("invalid groups", this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      invalidGroups.dropCaches();
    }
    if (batch.everything()
        || batch.changes().stream().anyMatch(InvalidGroupReports::mayDefineAGroup)) {
      loop.enqueue();
    }
  }

  private static boolean mayDefineAGroup(Change change) {
    return switch (change) {
      case Change.Everything _, Change.Namespace _, Change.GroupSpec _ -> true;
      case Change.Group _,
          Change.GroupStatus _,
          Change.Operation _,
          Change.Resource _,
          Change.Running _,
          Change.Written _,
          Change.Rewritten _,
          Change.Machines _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _ ->
          false;
    };
  }

  private Optional<Instant> reconcile() {
    List<Future<?>> running = new ArrayList<>();
    for (InvalidGroup invalid : invalidGroups.all()) {
      GroupId group = new GroupId(invalid.namespace(), invalid.name());
      // Skip unreachable sites, which would delay the others. Recovery triggers a resync.
      if (invalid.cluster().map(views::known).orElse(true)
          && invalid.cluster().filter(site -> views.hasInvalidEdit(site, group)).isEmpty()
          && !isReported(invalid)) {
        running.add(
            objects.writeStatus(
                group,
                new WriteStatus(
                    invalid.cluster(),
                    invalid.object().meta().resourceVersion(),
                    GroupReport.ofInvalid(
                        group,
                        why(invalid),
                        unprotected(invalid),
                        invalid.object().meta().generation(),
                        runtime.now()))));
      }
    }
    await(Future.join(running));
    return Optional.empty();
  }

  /** Why the VMs that a group without members selects have not joined it. */
  private List<UnprotectedVm> unprotected(InvalidGroup invalid) {
    return selection(invalid).refused().stream().limit(UnprotectedVm.MAX_ENTRIES).toList();
  }

  private String why(InvalidGroup invalid) {
    String whyNone = selection(invalid).whyNone();
    return whyNone.isEmpty() ? invalid.why() : invalid.why() + ". " + whyNone;
  }

  private Selection selection(InvalidGroup invalid) {
    String namespace =
        invalid.cluster().isPresent()
            ? invalid.namespace()
            : invalid.object().spec().at("/selector/namespace").asText();
    return network.selection(new GroupId(namespace, invalid.name()));
  }

  private boolean isReported(InvalidGroup invalid) {
    if (!invalid.object().status().has("findings")) {
      return false;
    }

    // The last valid definition is gone, unless it is at a site that has not been listed.
    if (invalid.object().status().has("ownershipEpoch")
        && views.sites().stream().allMatch(views::known)) {
      return false;
    }
    if (!invalid
        .object()
        .status()
        .path("unprotected")
        .valueStream()
        .toList()
        .equals(unprotected(invalid).stream().map(ResourceJson::write).toList())) {
      return false;
    }
    for (JsonNode condition : invalid.object().status().path("conditions")) {
      if (condition.path("type").asText().equals("ValidationFailed")) {
        return condition.path("status").asText().equals("True")
            && condition.path("message").asText().equals(why(invalid))
            && condition.path("observedGeneration").asLong()
                == invalid.object().meta().generation();
      }
    }
    return false;
  }
}
