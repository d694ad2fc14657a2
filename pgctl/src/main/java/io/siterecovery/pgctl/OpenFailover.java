package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;

/** An unfinished Failover, as stored on the cluster {@code site}. */
record OpenFailover(Site site, JsonNode resource) {

    String name() {
        return resource.at("/metadata/name").asText();
    }

    String namespace() {
        return resource.at("/metadata/namespace").asText();
    }

    GroupName group() {
        return new GroupName(
                resource.at("/spec/protectionGroupNamespace")
                        .asText(origin().length == 3 ? origin()[1] : namespace()),
                resource.at("/spec/protectionGroup").asText());
    }

    /** An ID shared by a request and the control plane's copy of it. */
    String requestId() {
        return origin().length == 3 ? origin()[1] + "/" + origin()[2] : namespace() + "/" + name();
    }

    private String[] origin() {
        return resource.at("/metadata/annotations").path(ApiGroups.ORIGIN).asText().split("/", 3);
    }

    boolean isDryRun() {
        return resource.at("/spec/dryRun").asBoolean();
    }

    /** True if it repairs replication instead of failing VMs over. */
    boolean isRepair() {
        return resource.path("spec").has("reprotect");
    }

    boolean isEmergency() {
        return resource.at("/spec/failoverType").asText().equals("emergency");
    }

    /** The name of the target cluster; empty until the control plane has accepted the request. */
    Optional<String> target() {
        return Optional.ofNullable(resource.at("/status/targetCluster").asText(null));
    }

    String message() {
        return resource.at("/status/message").asText("");
    }

    FailoverLocation location() {
        return new FailoverLocation(site.api(), namespace(), group(), Optional.empty());
    }
}
