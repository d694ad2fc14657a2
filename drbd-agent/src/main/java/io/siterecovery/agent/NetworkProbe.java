package io.siterecovery.agent;

import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.NodeView.Link;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether DRBD would let this agent connect and disconnect replicas, before a repair
 * depends on it. Confined to the loop.
 *
 * <p>A connection belongs to the network namespace in which it was configured, and DRBD refuses
 * {@code connect} and {@code disconnect} from any other. No command shows that namespace. But
 * {@code del-path} makes the same check before it looks for the path, so a request to delete a path
 * that cannot exist changes nothing, and its error has the answer. Comparing DRBD's address with
 * the node's would be wrong while a network interface is down, which is when repairs are needed.
 */
final class NetworkProbe {

  private static final Logger LOG = LoggerFactory.getLogger(NetworkProbe.class);

  /** An address that is reserved for documentation, so that no connection has it. */
  private static final String NOWHERE = "ipv4:192.0.2.0:1";

  private final AgentConfig config;
  private final CommandRunner commands;

  /** For each of DRBD's local addresses, whether its connections are in another namespace. */
  private final Map<String, Boolean> isElsewhere = new HashMap<>();

  private boolean running;

  NetworkProbe(AgentConfig config, CommandRunner commands) {
    this.config = config;
    this.commands = commands;
  }

  boolean isInOtherNetwork() {
    return isElsewhere.containsValue(true);
  }

  /** Asks about one address that is new. A satellite in the pod network gets one at each start. */
  void poll(NodeView view) {
    if (running || !view.complete()) {
      return;
    }
    Map<String, Link> links = view.linksByLocalAddress();
    isElsewhere.keySet().retainAll(links.keySet());
    links.entrySet().stream()
        .filter(link -> !isElsewhere.containsKey(link.getKey()))
        .findFirst()
        .ifPresent(link -> ask(link.getKey(), link.getValue()));
  }

  private void ask(String address, Link link) {
    List<String> arguments =
        List.of("del-path", link.resource(), String.valueOf(link.peer()), NOWHERE, NOWHERE);
    running = true;
    commands.run(
        Stream.concat(config.drbdsetup().stream(), arguments.stream()).toList(),
        output -> {
          running = false;
          output.filter(one -> !one.wasKilled()).ifPresent(one -> record(address, one.stderr()));
        });
  }

  private void record(String address, String error) {
    boolean elsewhere = error.contains("different network namespace");
    isElsewhere.put(address, elsewhere);
    if (elsewhere) {
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("address", address)
          .log(
              "DRBD uses another network namespace, so this agent cannot reconnect replicas; run both the agent and DRBD in the host network");
    }
  }
}
