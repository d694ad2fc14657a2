package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request to an HTTP service inside a cluster.
 *
 * @param service {@code [https:]<name>:<port>}, as in API server proxy paths
 * @param path on the service, including the query
 * @param deadline for the whole response. The service may keep working after it expires
 */
public record ServiceRequest(
    String namespace,
    String service,
    String method,
    String path,
    @Nullable JsonNode body,
    Duration deadline) {}
