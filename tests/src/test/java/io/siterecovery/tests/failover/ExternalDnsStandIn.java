package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.StoredObject;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Behaves as external-dns does with the documented flags: it deletes nothing, and changes only
 * records whose TXT record names it as the owner.
 */
final class ExternalDnsStandIn implements ExternalDns {

  private final KubernetesApiServer cluster;
  private final Kubectl kubectl;
  private final KnotDns server;
  private final Map<String, JsonNode> published = new HashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> loop;
  private boolean paused = true;

  ExternalDnsStandIn(KubernetesApiServer cluster, Kubectl kubectl, KnotDns server) {
    this.cluster = cluster;
    this.kubectl = kubectl;
    this.server = server;
    loop = timer.scheduleWithFixedDelay(this::publish, 0, 200, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void pause(boolean now) {
    paused = now;
  }

  private synchronized void publish() {
    for (StoredObject object : cluster.objects()) {
      if (!paused && object.resource().startsWith("dnsendpoints.")) {
        JsonNode tree = ExternalDns.tree(object.json());
        acknowledge(tree);
        tree.at("/spec/endpoints").forEach(this::publish);
      }
    }
  }

  private void publish(JsonNode endpoint) {
    String name = endpoint.path("dnsName").asText();
    String type = endpoint.path("recordType").asText();
    String txt = PREFIX.replace("%{record_type}", type.toLowerCase(Locale.ROOT)) + name;
    if (!endpoint.equals(published.get(txt))
        && (server.resolve(name, type).isEmpty()
            || server.resolve(txt, "TXT").equals('"' + OWNER + '"'))) {
      server.replace(
          name,
          type,
          endpoint.path("recordTTL").asInt(),
          endpoint
              .path("targets")
              .valueStream()
              .map(target -> target.asText() + (type.equals("CNAME") ? "." : ""))
              .toList());
      server.replace(txt, "TXT", 0, List.of('"' + OWNER + '"'));
      published.put(txt, endpoint);
    }
  }

  private void acknowledge(JsonNode object) {
    long generation = object.at("/metadata/generation").asLong();
    if (object.at("/status/observedGeneration").asLong() != generation) {
      kubectl.ok(
          "patch",
          "dnsendpoint",
          object.at("/metadata/name").asText(),
          "-n",
          object.at("/metadata/namespace").asText(),
          "--subresource=status",
          "--type=merge",
          "-p",
          "{\"status\":{\"observedGeneration\":%d}}".formatted(generation));
    }
  }

  @Override
  public void close() {
    Throwable failure = loop.isDone() ? loop.exceptionNow() : null;
    timer.close();
    assertThat(failure).as("the failure that ended publishing").isNull();
  }
}
