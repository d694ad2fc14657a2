package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ProtectionManifests;
import io.siterecovery.sandbox.quickstart.Replicas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of the product documents in a shell, as printed. Exactly those that {@code
 * docs/reference/differences.md} lists must fail.
 */
@Tag("pgctl")
class ReferenceCommandsE2E {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path INPUT = ROOT.resolve("tests/src/test/resources/reference");

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```\\n(.*?)^```$");
  private static final Pattern READS = Pattern.compile("\\b(get|describe|list|validate) ");
  private static final Pattern WATCHES = Pattern.compile(" -w\\b");
  private static final Pattern PROMPTS = Pattern.compile("^pgctl fail(?!.*--(yes|dry-run))");

  /** A line of {@code commands.txt}, whose header explains the marks, and its expected output. */
  private record Step(char mark, String command, List<String> output) {}

  private final Path home;
  private final Map<String, String> placeholders = new LinkedHashMap<>();

  ReferenceCommandsE2E() throws IOException {
    home = Files.createTempDirectory(ROOT.resolve("tests/target"), "reference-");
  }

  @Test
  void exactly_the_listed_commands_fail() throws IOException {
    List<Step> steps = steps();
    List<String> listed =
        CODE_BLOCK
            .matcher(Files.readString(ROOT.resolve("docs/reference/differences.md")))
            .results()
            .flatMap(block -> block.group(1).lines())
            .toList();
    assertThat(steps).filteredOn(step -> step.mark() != '%').map(Step::command).containsAll(listed);

    try (var in =
        new FailoverWorld((folder, root, _, _) ->
            EmbeddedWorld.start(folder, root, Duration.ZERO, Duration.ZERO))) {
      prepare(in);
      for (Step step : steps) {
        if (step.mark() == '=') {
          String[] pair = step.command().split(" ", 2);
          placeholders.put(pair[0], pair[1]);
        } else if (step.mark() == '~') {
          awaitReady(in, step.command());
        } else if (step.mark() != '?') {
          check(step, listed.contains(step.command()));
        }
      }
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    for (String line : Files.readAllLines(INPUT.resolve("commands.txt"))) {
      if (line.matches("[$?%=~] .*")) {
        steps.add(new Step(line.charAt(0), line.substring(2), new ArrayList<>()));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        steps.getLast().output().add(line);
      }
    }
    return steps;
  }

  /** Sets up the VMs, manifests and kubeconfigs that the documents take for granted. */
  private void prepare(FailoverWorld in) throws IOException {
    for (String vm : List.of("database", "web")) {
      in.world.addVm("dr-system", vm, DiskLayout.of(Replicas.WITH_TIE_BREAKER));
    }
    in.world.startDrbdOperator("web-server");
    in.quorum.apply(ProtectionManifests.policy(ProtectedVms.QUORUM));
    for (Path folder : List.of(ROOT, INPUT)) {
      try (var files = Files.newDirectoryStream(folder, "{cmds,deploy,*.yaml}")) {
        for (Path file : files) {
          Files.createSymbolicLink(home.resolve(file.getFileName()), file);
        }
      }
    }
    Files.createDirectory(home.resolve(".kube"));
    Map<String, List<String>> kubeconfigs =
        Map.of(
            "cluster1", List.of(".kube/config-cluster1", ".kube/config", "primary-kubeconfig.yaml"),
            "cluster2", List.of(".kube/config-cluster2", ".kube/config-dr", "dr-kubeconfig.yaml"),
            "cluster3", List.of(".kube/config-cluster3", ".kube/config-quorum"));
    for (var cluster : kubeconfigs.entrySet()) {
      for (String name : cluster.getValue()) {
        Files.copy(in.world.kubeconfig(cluster.getKey()), home.resolve(name));
      }
    }
  }

  /** The active site tells the status after a failover from the one before it. */
  private static void awaitReady(FailoverWorld in, String groupAndSite) {
    String[] words = groupAndSite.split("[/ ]", -1);
    for (String site : List.of("cluster1", "cluster2")) {
      patiently()
          .alias(groupAndSite)
          .until(
              () -> status(in.world.apiServer(site), words[0], words[1]),
              status -> status.path("activeCluster").asText().equals(words[2]) && isReady(status));
    }
  }

  private static JsonNode status(KubernetesApiServer site, String namespace, String group) {
    return site.history().reversed().stream()
        .filter(write -> write.resource().startsWith("protectiongroups."))
        .filter(write -> write.namespace().equals(namespace) && write.name().equals(group))
        .findFirst()
        .map(write -> write.object().path("status"))
        .orElse(MissingNode.getInstance());
  }

  private static boolean isReady(JsonNode status) {
    return status
            .path("conditions")
            .valueStream()
            .filter(condition -> condition.path("type").asText().matches("ReadyForFailover|Synced"))
            .filter(condition -> condition.path("status").asText().equals("True"))
            .count()
        == 2;
  }

  private void check(Step step, boolean listed) throws IOException {
    String command = step.command();
    if (listed) {
      assertThat(works(step, run(step)))
          .as("docs/reference/differences.md lists %s", command)
          .isFalse();
    } else if (READS.matcher(command).find()) {
      // A status follows a change a moment later, so a command that only reads is repeated.
      patiently().untilAsserted(() -> assertWorks(step));
    } else {
      assertWorks(step);
    }
  }

  private void assertWorks(Step step) throws IOException {
    Kubectl.Answer result = run(step);
    assertThat(works(step, result))
        .as("%s%nshould print %s%nbut gave %s", step.command(), step.output(), result)
        .isTrue();
  }

  /** kubectl exits with 0 if a selector matches nothing. */
  private static boolean works(Step step, Kubectl.Answer result) {
    return result.code() == 0
        && !result.text().startsWith("No resources found")
        && hasLines(result.text(), step.output());
  }

  private static boolean hasLines(String text, List<String> expected) {
    Iterator<String> lines = text.lines().map(String::strip).iterator();
    for (String line : expected) {
      Pattern start =
          Pattern.compile(Pattern.quote(line).replace("*", "\\E.*\\Q").replace(" ", "\\E\\s+\\Q"));
      do {
        if (!lines.hasNext()) {
          return false;
        }
      } while (!start.matcher(lines.next()).lookingAt());
    }
    return true;
  }

  /** A watch is stopped, and counts as successful, once it has printed the expected lines. */
  private Kubectl.Answer run(Step step) throws IOException {
    Path output = home.resolve("output");
    Process process =
        shell(step.command()).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    boolean watches = WATCHES.matcher(step.command()).find();
    try (var keyboard = process.getOutputStream()) {
      if (PROMPTS.matcher(step.command()).find()) {
        keyboard.write("y\n".getBytes(StandardCharsets.UTF_8));
        keyboard.flush();
      }
      patiently()
          .alias(step.command())
          .until(
              () -> read(output),
              text -> !process.isAlive() || (watches && hasLines(text, step.output())));
      return new Kubectl.Answer(process.isAlive() ? 0 : process.exitValue(), read(output));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }

  private ProcessBuilder shell(String printed) {
    String command = printed;
    for (var placeholder : placeholders.entrySet()) {
      command = command.replace(placeholder.getKey(), placeholder.getValue());
    }
    // script provides the terminal on which pgctl asks for confirmation.
    ProcessBuilder builder =
        PROMPTS.matcher(command).find()
            ? new ProcessBuilder("script", "-qec", "stty cols 200; " + command, "/dev/null")
            : new ProcessBuilder("bash", "-c", command);
    Map<String, String> environment = builder.directory(home.toFile()).environment();
    environment.keySet().removeAll(List.of("KUBECONFIG", "PGCTL_HOME"));
    environment.put("PATH", ROOT.resolve("bin") + ":" + environment.get("PATH"));
    environment.put("HOME", home.toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("SHELL", "/bin/sh");
    environment.put("TERM", "dumb");
    environment.put("KUBECONFIG_CLUSTER1", home + "/.kube/config-cluster1");
    environment.put("KUBECONFIG_QUORUM", home + "/.kube/config-quorum");
    environment.put("HANGS", WorkloadPlayers.HANGS);
    return builder;
  }

  /** The last character may be incomplete while the command is still writing. */
  private static String read(Path output) throws IOException {
    return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
  }

  private static ConditionFactory patiently() {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(FailoverWorld.TIMEOUT);
  }
}
