package io.siterecovery.failover.status;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.operation.FindingChanged;
import io.siterecovery.events.operation.SiteDiagnosed;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.SignedRequests;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.status.AutomaticResponse.Result.StartFailover;
import io.siterecovery.failover.core.status.FindingLists;
import io.siterecovery.failover.core.status.ZoneReport;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces changes of a ProtectionZone's status, and creates automatic Failovers. */
public final class ZoneEffects {

  private static final Logger LOG = LoggerFactory.getLogger(ZoneEffects.class);

  private final Ports ports;
  private final TenantView view;

  public ZoneEffects(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  /** Reports a site status change as an Event and a Kafka record. */
  public void report(TypedResource<?, ?> zone, SiteStatus site, Instant now) {
    publish(site, now);
    new ResourceHandle(ports, view, zone.ref())
        .recordEvent(
            zone.meta().uid(),
            site.verdict(),
            ZoneReport.described(site),
            !site.verdict().equals("Healthy"),
            now);
  }

  void announce(FindingLists.Change change, Instant now) {
    Finding finding = change.finding();
    publish(
        finding.key(),
        new FindingChanged(
            change.type(),
            finding.severity(),
            finding.reason(),
            Objects.requireNonNullElse(finding.since(), now),
            finding.subjects().stream()
                .map(subject -> subject.kind() + "/" + subject.id())
                .toList(),
            finding.count(),
            finding.message(),
            finding.action() == null ? null : finding.action().type(),
            now),
        now);
  }

  private void publish(SiteStatus site, Instant now) {
    SiteDiagnosed record =
        new SiteDiagnosed(
            site.name(),
            site.verdict(),
            Objects.requireNonNullElse(site.since(), now),
            Objects.requireNonNullElse(site.witnesses(), List.of()),
            now);
    publish(site.name(), record, now);
  }

  private void publish(String key, Record record, Instant now) {
    String tenant = ports.tenant().name();
    EventHeaders headers =
        new EventHeaders(
            UUID.randomUUID().toString(),
            EventType.of(record),
            "/clusters/quorum",
            key,
            now,
            tenant,
            null,
            null);
    ports
        .writer()
        .publish(Topics.operations(tenant), key, record, headers)
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("tenant", tenant)
                .addKeyValue("key", key)
                .addKeyValue("reason", String.valueOf(e.getMessage()))
                .log("failed to publish a status change"));
  }

  /**
   * Creates an automatic Failover. Its name is deterministic, so AlreadyExists counts as success.
   */
  public Future<?> createFailover(GroupId group, StartFailover request) {
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup(group.name())
            .protectionGroupNamespace(group.namespace())
            .targetCluster(request.target().name())
            .failoverType("emergency")
            .force(false)
            .reason(request.reason())
            .dryRun(false)
            .cancel(false)
            .build();
    return ResourceHandle.unlessExists(
        SignedRequests.create(
            ports.quorum(),
            ResourceKind.FAILOVER,
            ports.tenant().namespace(),
            request.name(),
            Map.of(),
            Map.of("spec", ResourceJson.write(spec))));
  }

  /** Deletes a refused automatic Failover, because the next one has the same name. */
  public Future<?> deleteFailover(String name, String uid) {
    return new ResourceStore<>(ports, view, TypedKind.FAILOVER)
        .named(name)
        .delete(uid, DeletionReason.FAILOVER_RETRIED);
  }
}
