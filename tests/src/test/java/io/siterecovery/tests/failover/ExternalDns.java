package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.StoredObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for external-dns with {@code --source=crd --provider=rfc2136 --policy=upsert-only},
 * which neither Debian nor conda-forge has. It publishes every DNSEndpoint of a cluster, and knows
 * nothing about sites or fencing tokens.
 */
final class ExternalDns implements AutoCloseable {

    /** The fields of external-dns's CRD that Site Recovery writes. All others are pruned. */
    static final String CRD =
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: dnsendpoints.externaldns.k8s.io
              annotations: {api-approved.kubernetes.io: "unapproved, for tests"}
            spec:
              group: externaldns.k8s.io
              scope: Namespaced
              names: {kind: DNSEndpoint, plural: dnsendpoints}
              versions:
                - name: v1alpha1
                  served: true
                  storage: true
                  schema:
                    openAPIV3Schema:
                      type: object
                      properties:
                        spec:
                          type: object
                          properties:
                            endpoints:
                              type: array
                              items:
                                type: object
                                properties:
                                  dnsName: {type: string}
                                  recordType: {type: string}
                                  recordTTL: {type: integer}
                                  targets: {type: array, items: {type: string}}
            """;

    private final KubernetesApiServer cluster;
    private final KnotDns server;
    private final Map<String, JsonNode> published = new HashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final java.util.concurrent.Future<?> loop;
    private boolean paused;

    ExternalDns(KubernetesApiServer cluster, KnotDns server) {
        this.cluster = cluster;
        this.server = server;
        loop = timer.scheduleWithFixedDelay(this::publish, 0, 200, TimeUnit.MILLISECONDS);
    }

    synchronized void pause(boolean now) {
        paused = now;
    }

    private synchronized void publish() {
        for (StoredObject object : cluster.objects()) {
            if (!paused && object.resource().startsWith("dnsendpoints.")) {
                tree(object.json()).at("/spec/endpoints").forEach(this::publish);
            }
        }
    }

    private void publish(JsonNode endpoint) {
        String name = endpoint.path("dnsName").asText();
        String type = endpoint.path("recordType").asText();
        if (!endpoint.equals(published.put(name + " " + type, endpoint))) {
            server.replace(
                    name,
                    type,
                    endpoint.path("recordTTL").asInt(),
                    endpoint.path("targets").valueStream().map(JsonNode::asText).toList());
        }
    }

    static JsonNode tree(String json) {
        try {
            return new ObjectMapper().readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(json, e);
        }
    }

    @Override
    public void close() {
        Throwable failure = loop.isDone() ? loop.exceptionNow() : null;
        timer.close();
        assertThat(failure).as("the failure that ended publishing").isNull();
    }
}
