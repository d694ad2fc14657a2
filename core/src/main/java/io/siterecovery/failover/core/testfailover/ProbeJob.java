package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.HaController;
import io.siterecovery.model.TestFailoverSpec.Probe;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the Job that runs a probe in the test namespace, with no privileges or service account
 * token. Its hosts file lists the VMs, because the isolated namespace has no DNS.
 */
public final class ProbeJob {

  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** Additional time to schedule the pod and to fetch its image. */
  public static final Duration TO_START = Duration.ofMinutes(2);

  private static final String IMAGE = "docker.io/library/bash:5.2";

  /** The user {@code nobody}, who owns no files. */
  private static final long UNPRIVILEGED_USER = 65534;

  /** OpenShift admits no other users in a namespace than these: {@code first/number}. */
  private static final String OWN_USERS = "openshift.io/sa.scc.uid-range";

  private static final Pattern RANGE = Pattern.compile("(\\d{1,10})[/-].*");

  private static final String PROGRAM = script("/probe.sh");

  public static String script(String name) {
    try (InputStream file = Objects.requireNonNull(ProbeJob.class.getResourceAsStream(name))) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** How long the probe may take, without the start of its pod. */
  public static Duration limit(Probe probe) {
    return probe.timeoutSeconds() == null
        ? DEFAULT_TIMEOUT
        : Duration.ofSeconds(probe.timeoutSeconds());
  }

  /**
   * The Job's spec.
   *
   * @param addresses of the copies, by VM
   * @param namespace the Namespace of the test, which may limit the users of its pods
   */
  public static ObjectNode spec(Probe probe, Map<String, String> addresses, JsonNode namespace) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.put("backoffLimit", 0);
    spec.put("activeDeadlineSeconds", limit(probe).plus(TO_START).toSeconds());
    ObjectNode pod = spec.putObject("template").putObject("spec");
    // The sidecar of a service mesh would keep the Job from ending.
    spec.withObject("/template/metadata/labels").put("sidecar.istio.io/inject", "false");
    spec.withObject("/template/metadata/annotations").put("linkerd.io/inject", "disabled");
    pod.put("restartPolicy", "Never");
    HaController.tolerate(pod);
    pod.put("automountServiceAccountToken", false).put("enableServiceLinks", false);
    ArrayNode hosts = pod.putArray("hostAliases");
    addresses.forEach(
        (vm, address) -> hosts.addObject().put("ip", address).putArray("hostnames").add(vm));
    ObjectNode user = pod.putObject("securityContext");
    long id = user(namespace);
    user.put("runAsNonRoot", true).put("runAsUser", id).put("runAsGroup", id);
    user.putObject("seccompProfile").put("type", "RuntimeDefault");
    ObjectNode container = pod.putArray("containers").addObject().put("name", "probe");
    container.put("image", Objects.requireNonNullElse(probe.image(), IMAGE));
    ArrayNode command = container.putArray("command");
    command(probe).forEach(command::add);
    container.put("terminationMessagePolicy", "FallbackToLogsOnError");
    ObjectNode resources = container.putObject("resources");
    // As much as one vCPU. These pods run beside booting VMs, and have a deadline.
    resources.putObject("requests").put("cpu", "100m").put("memory", "32Mi");
    resources.putObject("limits").put("cpu", "1").put("memory", "256Mi");
    ObjectNode rights = container.putObject("securityContext");
    rights.put("allowPrivilegeEscalation", false);
    rights.putObject("capabilities").putArray("drop").add("ALL");
    return spec;
  }

  private static long user(JsonNode namespace) {
    String users = namespace.at("/metadata/annotations").path(OWN_USERS).asText();
    Matcher range = RANGE.matcher(users);
    return range.matches() ? Long.parseLong(range.group(1)) : UNPRIVILEGED_USER;
  }

  static List<String> command(Probe probe) {
    if (probe.exec() != null) {
      return probe.exec().command();
    }
    String vm = Objects.requireNonNullElse(probe.vm(), "");
    return probe.tcp() != null
        ? program("tcp", vm, probe.tcp().port(), probe, "", "")
        : http(probe, vm, Objects.requireNonNull(probe.http()));
  }

  private static List<String> http(Probe probe, String vm, Probe.Http http) {
    return program(
        "http",
        vm,
        http.port(),
        probe,
        Objects.requireNonNullElse(http.path(), "/"),
        http.status() == null ? "" : http.status().toString());
  }

  private static List<String> program(
      String kind, String vm, int port, Probe probe, String path, String status) {
    return List.of(
        "bash",
        "-c",
        PROGRAM,
        "probe",
        kind,
        vm,
        Integer.toString(port),
        Long.toString(limit(probe).toSeconds()),
        path,
        status);
  }

  /** The state of the Job, from its Complete or Failed condition. */
  public static ProbeState state(JsonNode job) {
    return job.at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("status").asText().equals("True"))
        .map(condition -> condition.path("type").asText())
        .filter(type -> type.equals("Complete") || type.equals("Failed"))
        .findFirst()
        .map(type -> type.equals("Complete") ? ProbeState.SUCCEEDED : ProbeState.FAILED)
        .orElse(ProbeState.RUNNING);
  }

  /** The last output of a probe's pod, or the reason for which the pod does not start. */
  public static String output(JsonNode pod) {
    JsonNode state = pod.at("/status/containerStatuses/0/state");
    String own = state.at("/terminated/message").asText();
    String text =
        !own.isBlank()
            ? own
            : state.has("terminated")
                ? "exited with code " + state.at("/terminated/exitCode").asInt()
                : state.at("/waiting/reason").asText();
    String line = text.strip().replaceAll("\\p{Cntrl}+", " ");
    return line.length() <= 500 ? line : line.substring(0, 499) + "…";
  }

  /** Whether a failed probe may never have reached its VM. */
  public static boolean mayBeUnreachable(Probe probe, String output) {
    return probe.exec() != null || output.endsWith("no answer");
  }

  /** The fault of a probe that names none of the group's VMs. */
  public static Optional<String> withoutVm(List<Probe> probes, Set<String> vms) {
    return probes.stream()
        .filter(probe -> probe.vm() != null && !vms.contains(probe.vm()))
        .findFirst()
        .map(probe ->
            "probe %s: VM %s is not a member of the group (members: %s)"
                .formatted(probe.name(), probe.vm(), String.join(", ", new TreeSet<>(vms))));
  }

  private ProbeJob() {}
}
