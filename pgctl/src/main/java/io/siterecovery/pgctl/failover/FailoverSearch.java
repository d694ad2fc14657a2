package io.siterecovery.pgctl.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.resource.GroupName;
import java.util.Objects;
import java.util.Optional;

/** An existing Failover, looked up by name on all clusters. */
record FailoverSearch(ApiServer api, String namespace, JsonNode failover) {

  static FailoverSearch find(Connection clusters, String namespace, String name) {
    Failure failure = null;
    for (Site site : clusters.sites()) {
      try {
        ApiServer api = site.api();
        return new FailoverSearch(
            api, namespace, api.get(ApiServer.path(ResourceKind.FAILOVER, namespace, name)));
      } catch (Failure e) {
        if (failure == null || e.kind() != Failure.Kind.NOT_FOUND) {
          failure = e;
        }
      }
    }
    throw failure != null && failure.kind() != Failure.Kind.NOT_FOUND
        ? failure
        : new Failure(
            Failure.Kind.NOT_FOUND,
            "failover "
                + Failure.quoted(name)
                + " not found in namespace "
                + namespace
                + ". To list all failovers, run: pgctl list failovers -A");
  }

  String name() {
    return failover.path("metadata").path("name").asText();
  }

  FailoverLocation location() {
    FailoverSpec spec = ResourceJson.spec(failover, FailoverSpec.class);
    return new FailoverLocation(
        api,
        namespace,
        new GroupName(
            Objects.requireNonNullElse(spec.protectionGroupNamespace(), namespace),
            spec.protectionGroup()),
        Optional.empty());
  }

  FailoverRequest request() {
    FailoverSpec spec = ResourceJson.spec(failover, FailoverSpec.class);
    return new FailoverRequest(
        spec.targetCluster(),
        "emergency".equals(spec.failoverType()),
        Boolean.TRUE.equals(spec.force()),
        "Allow".equals(spec.partial()),
        Boolean.TRUE.equals(spec.dryRun()),
        spec.reason());
  }
}
