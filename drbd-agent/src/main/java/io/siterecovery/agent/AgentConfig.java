package io.siterecovery.agent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's configuration.
 *
 * @param node name of the Kubernetes node
 * @param cluster the cluster's name, for display in the records
 * @param siteId the physical cluster: the first 12 characters of the UID of its kube-system
 * @param drbdsetup command and leading arguments; {@code events2 …} is appended
 * @param drbdadm command and leading arguments, for the versions; empty: versions are not read
 * @param kafka properties of the Kafka client: {@code bootstrap.servers} and security
 * @param statisticsInterval how often to poll the statistics that DRBD does not push
 * @param kubernetes access for the startup taint; absent: no taint is set
 * @param notReadyLimit maximum duration of the taint, except for resources that were Primary
 * @param goneAfter how long an agent must be unreachable before its records are deleted, if its
 *     Node no longer exists
 * @param actions access for the ownership check of DRBD actions; absent: actions are switched off
 * @param bootId identifies this boot of the node; empty if it is unknown
 */
public record AgentConfig(
    String node,
    String cluster,
    String siteId,
    List<String> drbdsetup,
    List<String> drbdadm,
    Map<String, String> kafka,
    Duration statisticsInterval,
    Duration heartbeatInterval,
    Optional<KubernetesAccess> kubernetes,
    Duration notReadyLimit,
    Duration goneAfter,
    Optional<KubernetesAccess> actions,
    String bootId) {

  public static final Duration NOT_READY_LIMIT = Duration.ofMinutes(2);
  public static final Duration GONE_AFTER = Duration.ofMinutes(10);
  public static final Duration STATISTICS_INTERVAL = Duration.ofSeconds(5);
  public static final Duration BEAT_INTERVAL = Duration.ofSeconds(1);

  public AgentConfig {
    drbdsetup = List.copyOf(drbdsetup);
    drbdadm = List.copyOf(drbdadm);
    kafka = Map.copyOf(kafka);
  }

  /**
   * A configuration with the default intervals, with drbdadm beside drbdsetup and without a taint.
   */
  public AgentConfig(
      String node, String siteId, List<String> drbdsetup, Map<String, String> kafka) {
    this(node, siteId, drbdsetup, kafka, STATISTICS_INTERVAL, BEAT_INTERVAL);
  }

  /** A configuration with drbdadm beside drbdsetup and without a taint. */
  public AgentConfig(
      String node,
      String siteId,
      List<String> drbdsetup,
      Map<String, String> kafka,
      Duration statisticsInterval,
      Duration heartbeatInterval) {
    this(
        node,
        siteId,
        siteId,
        drbdsetup,
        drbdadmBeside(drbdsetup),
        kafka,
        statisticsInterval,
        heartbeatInterval,
        Optional.empty(),
        NOT_READY_LIMIT,
        GONE_AFTER,
        Optional.empty(),
        "");
  }

  /** A copy with access to the cluster's API server. */
  public AgentConfig in(KubernetesAccess access, Duration limit, Duration gone) {
    return new AgentConfig(
        node,
        cluster,
        siteId,
        drbdsetup,
        drbdadm,
        kafka,
        statisticsInterval,
        heartbeatInterval,
        Optional.of(access),
        limit,
        gone,
        actions,
        bootId);
  }

  /** A copy that runs DRBD actions. */
  public AgentConfig withActions(KubernetesAccess access) {
    return new AgentConfig(
        node,
        cluster,
        siteId,
        drbdsetup,
        drbdadm,
        kafka,
        statisticsInterval,
        heartbeatInterval,
        kubernetes,
        notReadyLimit,
        goneAfter,
        Optional.of(access),
        bootId);
  }

  /** A copy for one boot of the node. */
  public AgentConfig inBoot(String id) {
    return new AgentConfig(
        node,
        cluster,
        siteId,
        drbdsetup,
        drbdadm,
        kafka,
        statisticsInterval,
        heartbeatInterval,
        kubernetes,
        notReadyLimit,
        goneAfter,
        actions,
        id);
  }

  /**
   * The command for drbdadm in the directory of drbdsetup; empty if the command does not name
   * drbdsetup.
   */
  static List<String> drbdadmBeside(List<String> drbdsetup) {
    List<String> drbdadm =
        drbdsetup.stream().map(word -> word.replaceFirst("(^|/)drbdsetup$", "$1drbdadm")).toList();
    return drbdadm.equals(drbdsetup) ? List.of() : drbdadm;
  }

  /** Omits the Kafka properties, which contain a password. */
  @Override
  public String toString() {
    return "AgentConfig[node=%s, siteId=%s, drbdsetup=%s]".formatted(node, siteId, drbdsetup);
  }
}
