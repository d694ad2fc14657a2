package io.siterecovery.pgctl.overview;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.TypedObject;
import java.util.Objects;
import java.util.Optional;

/** An unfinished Failover, as stored on the cluster {@code site}. */
public record OpenFailover(Site site, TypedObject<FailoverSpec, FailoverStatus> object) {

  OpenFailover(Site site, JsonNode resource) {
    this(site, new TypedObject<>(resource, FailoverSpec.class, FailoverStatus.class));
  }

  public String name() {
    return object.name();
  }

  String namespace() {
    return object.namespace();
  }

  GroupName group() {
    return new GroupName(
        Objects.requireNonNullElse(
            object.spec().protectionGroupNamespace(),
            origin().length == 3 ? origin()[1] : namespace()),
        object.spec().protectionGroup());
  }

  /** An ID shared by a request and the control plane's copy of it. */
  String requestId() {
    return origin().length == 3 ? origin()[1] + "/" + origin()[2] : namespace() + "/" + name();
  }

  private String[] origin() {
    return object.json().at("/metadata/annotations").path(ApiGroups.ORIGIN).asText().split("/", 3);
  }

  boolean isDryRun() {
    return Boolean.TRUE.equals(object.spec().dryRun());
  }

  /** True if it repairs replication instead of failing VMs over. */
  public boolean isRepair() {
    return object.spec().reprotect() != null;
  }

  public boolean isEmergency() {
    return "emergency".equals(object.spec().failoverType());
  }

  /** The name of the target cluster; empty until the control plane has accepted the request. */
  public Optional<String> target() {
    return Optional.ofNullable(object.status().targetCluster());
  }

  public FailoverLocation location() {
    return new FailoverLocation(site.api(), namespace(), group(), Optional.empty());
  }
}
