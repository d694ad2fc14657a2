package io.siterecovery.failover.core.fit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * LINSTOR's CSI driver at one site, according to its pods and the CSINodes.
 *
 * <p>The pods are recognized by the labels of Piraeus, which any user can put on a pod. So a node
 * pod counts only if it mounts a host path, and a controller only in the namespace of such a pod.
 * Without node pods, the driver may have been installed with other labels, and its controller is
 * unknown.
 *
 * @param readyOn the nodes with a ready pod; empty if no pods were recognized
 * @param registered by node, whether its kubelet lists the driver. It still does if the driver has
 *     crashed since
 */
public record CsiDriver(
    Controller controller, Optional<Set<String>> readyOn, Map<String, Boolean> registered) {

  public static final String NAME = "linstor.csi.linbit.com";
  public static final String CONTROLLER_PODS = "app.kubernetes.io/component=linstor-csi-controller";
  public static final String NODE_PODS = "app.kubernetes.io/component=linstor-csi-node";
  static final String SHARING_FLAG = "--disable-rwx-block-validation";
  public static final CsiDriver UNKNOWN =
      new CsiDriver(Controller.UNKNOWN, Optional.empty(), Map.of());

  private static final Pattern ALLOWS_SHARING =
      Pattern.compile("--?disable-rwx-block-validation(=(1|t|T|true|True|TRUE))?");

  /** The validation came with 1.11. An image that does not name its version is taken to have it. */
  private static final Pattern WITHOUT_VALIDATION =
      Pattern.compile("[^@]*:v?(0\\.\\d+|1\\.\\d|1\\.10)\\.\\d+[^/]*");

  private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");

  /** The state of the CSI controller, which attaches and detaches all volumes of its site. */
  public enum Controller {
    UNKNOWN,
    DOWN,
    /** It refuses a ReadWriteMany block volume while the pods of two VMs name its PVC. */
    READY,
    READY_FOR_SHARED_DISKS
  }

  /**
   * @param controllers the pods that match {@link #CONTROLLER_PODS}; empty if they were not read
   * @param nodePods those that match {@link #NODE_PODS}
   */
  public static CsiDriver of(
      Optional<List<JsonNode>> controllers, List<JsonNode> nodePods, List<JsonNode> csiNodes) {
    Map<String, Boolean> registered = new HashMap<>();
    for (JsonNode node : csiNodes) {
      registered.put(
          node.at("/metadata/name").asText(),
          node.at("/spec/drivers")
              .valueStream()
              .anyMatch(d -> d.path("name").asText().equals(NAME)));
    }
    List<JsonNode> plugins =
        nodePods.stream()
            .filter(pod -> pod.at("/spec/volumes").valueStream().anyMatch(v -> v.has("hostPath")))
            .toList();
    if (plugins.isEmpty()) {
      return new CsiDriver(Controller.UNKNOWN, Optional.empty(), registered);
    }
    Set<String> namespaces = plugins.stream().map(CsiDriver::namespace).collect(Collectors.toSet());
    return new CsiDriver(
        controllers.map(pods -> controller(pods, namespaces)).orElse(Controller.UNKNOWN),
        Optional.of(
            plugins.stream()
                .filter(CsiDriver::isReady)
                .map(pod -> pod.at("/spec/nodeName").asText())
                .collect(Collectors.toSet())),
        registered);
  }

  boolean isMissingOn(String node) {
    return !registered.getOrDefault(node, true)
        || readyOn.filter(nodes -> !nodes.contains(node)).isPresent();
  }

  /** Any of the ready pods may be the leader. */
  private static Controller controller(List<JsonNode> pods, Set<String> namespaces) {
    List<JsonNode> ready =
        pods.stream().filter(pod -> namespaces.contains(namespace(pod)) && isReady(pod)).toList();
    if (ready.isEmpty()) {
      return Controller.DOWN;
    }
    return ready.stream().allMatch(CsiDriver::allowsSharing)
        ? Controller.READY_FOR_SHARED_DISKS
        : Controller.READY;
  }

  /** The sidecars have versions of their own, and none of them has the flag --csi-endpoint. */
  private static boolean allowsSharing(JsonNode pod) {
    return pod.at("/spec/containers")
        .valueStream()
        .filter(container -> arguments(container).anyMatch(arg -> arg.contains("-csi-endpoint")))
        .anyMatch(driver ->
            WITHOUT_VALIDATION.matcher(driver.path("image").asText()).matches()
                || arguments(driver).anyMatch(ALLOWS_SHARING.asMatchPredicate()));
  }

  /** As the kubelet passes them, so with the values of variables. */
  private static Stream<String> arguments(JsonNode container) {
    Map<String, String> env = new HashMap<>();
    container.path("env").forEach(e -> env.put(e.path("name").asText(), e.path("value").asText()));
    return Stream.of("command", "args")
        .flatMap(field -> container.path(field).valueStream())
        .map(arg ->
            VARIABLE
                .matcher(arg.asText())
                .replaceAll(
                    v -> Matcher.quoteReplacement(env.getOrDefault(v.group(1), v.group()))));
  }

  private static boolean isReady(JsonNode pod) {
    return !pod.path("metadata").hasNonNull("deletionTimestamp")
        && pod.at("/status/conditions")
            .valueStream()
            .anyMatch(c ->
                c.path("type").asText().equals("Ready")
                    && c.path("status").asText().equals("True"));
  }

  private static String namespace(JsonNode pod) {
    return pod.at("/metadata/namespace").asText();
  }
}
