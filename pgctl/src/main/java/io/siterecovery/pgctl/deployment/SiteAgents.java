package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.Poll;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import java.time.Duration;
import java.util.Optional;

/**
 * The node agents of a site, as its drbd-agent chart installed them.
 *
 * @param pod the spec of their pods
 */
record SiteAgents(Installation installation, JsonNode pod) {

  private static final String BROKERS = "bootstrap.servers";

  static SiteAgents at(ApiServer site) {
    Installation installation = Installation.ofAgents(site);
    JsonNode daemonSet =
        installation
            .find(Installation.DAEMON_SET, "drbd-agent")
            .orElseThrow(() ->
                Failure.configuration(
                    site.name()
                        + " has no node agents. Install the drbd-agent chart there first; see docs/install/install.md"));
    return new SiteAgents(installation, daemonSet.at("/spec/template/spec"));
  }

  /** The name of the cluster in deployments. */
  String clusterName() {
    return variable("CLUSTER_NAME");
  }

  boolean runDrbdCommands() {
    return variable("DRBD_ACTIONS").equals("on");
  }

  /** The agents' Secret at their site, if it exists. */
  private Optional<JsonNode> credential() {
    return installation.find(ResourceKind.SECRET, secretName());
  }

  /**
   * Waits for the agents' Kafka credential on the quorum cluster, and returns it as they need it.
   */
  JsonNode credentialFrom(Installation quorum, Duration timeout) {
    String name = "site-" + variable("SITE_ID") + "-agents";
    JsonNode original =
        Poll.until(timeout, () -> quorum.find(ResourceKind.SECRET, name))
            .orElseThrow(() ->
                new Failure(
                    Failure.Kind.NOT_FOUND,
                    "%s has no credential for the node agents of %s (Secret %s/%s). Create a deployment with that site first, or check the tenant-manager's log"
                        .formatted(quorum.api().name(), clusterName(), quorum.namespace(), name)));
    SiteIdentity.verify(quorum.api(), installation.api(), variable("SITE_ID"));
    ObjectNode copy = original.deepCopy();
    copy.retain("apiVersion", "kind", "type", "data");
    copy.putObject("metadata").put("name", secretName());
    // The included broker has another address outside its cluster.
    quorum
        .find(ResourceKind.SECRET, "broker-connection")
        .map(broker -> broker.path("data"))
        .filter(broker -> broker.path("internal").equals(original.path("data").path(BROKERS)))
        .ifPresent(broker -> copy.withObject("/data").set(BROKERS, broker.path("external")));
    return copy;
  }

  /**
   * Whether the agents have a Secret for another address, which an administrator may have chosen.
   */
  boolean useOtherBrokersThan(JsonNode copy) {
    return credential()
        .filter(own -> !own.path("data").path(BROKERS).equals(copy.path("data").path(BROKERS)))
        .isPresent();
  }

  /** Stores the credential at the site, and returns a sentence that says so. */
  String connect(JsonNode copy) {
    ApiServer site = installation.api();
    if (credential().isEmpty()) {
      site.create(ApiServer.path(ResourceKind.SECRET, installation.namespace()), copy);
    } else {
      ObjectEdits.edit(
          site,
          installation.path(ResourceKind.SECRET, secretName()),
          secret -> secret.set("data", copy.path("data")),
          _ -> false);
    }
    return "The node agents of %s use Kafka at %s"
        .formatted(clusterName(), Installation.entry(copy, BROKERS));
  }

  /** What to do if these agents do not report. */
  String adviceOnSilence() {
    return "The node agents of %s have not reported. They must reach Kafka at %s. Open that port, or set broker.address of the site-recovery chart to an address that they can reach. Then run: pgctl deployment connect-agents"
        .formatted(
            clusterName(),
            credential().map(secret -> Installation.entry(secret, BROKERS)).orElse("its address"));
  }

  private String secretName() {
    return named(pod.path("volumes"), "login").at("/secret/secretName").asText("drbd-agent-kafka");
  }

  private String variable(String name) {
    return named(pod.at("/containers/0/env"), name).path("value").asText();
  }

  private static JsonNode named(JsonNode list, String name) {
    return list.valueStream()
        .filter(one -> one.path("name").asText().equals(name))
        .findFirst()
        .orElse(list.path(name));
  }
}
