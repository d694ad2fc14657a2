package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * pgctl, the console, the metrics and the alerts of one world. They must agree with each other and
 * with the sandbox. The console and the metrics show the deployment {@code prod}.
 */
final class StatusViews implements AutoCloseable {

  private static final Pattern FINDING =
      Pattern.compile(
          "(?m)^site_recovery_findings\\{reason=\"(\\w+)\",severity=\"(\\w+)\",tenant=\"prod\"} [1-9]");
  private static final Pattern NEXT_STEP = Pattern.compile("(?m):  pgctl (.*)$");

  final PgctlPrompt pgctl;
  final Pager pager;
  private final FailoverWorld in;
  private final Duration sampled;
  private final Process browser;
  private final List<String> failures = new ArrayList<>();
  private final Map<String, String> resources = new HashMap<>();

  /**
   * @param group the namespace and name of the group and the VM whose pages are inspected
   * @param sampled for how long each situation must look the same
   */
  StatusViews(FailoverWorld in, Path folder, String group, Duration sampled) throws IOException {
    this.in = in;
    this.sampled = sampled;
    pgctl = new PgctlPrompt(in.world);
    EmbeddedWorld.Page page = in.world.startWebPage();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> Files.readString(page.process().log()).contains("site manager started"));
    browser =
        SiteManagerPage.browser(
                "browser/status.mjs",
                Map.of(
                    "SITE_MANAGER_URL",
                    page.url(),
                    "TOKEN",
                    Files.readString(in.world.kubeconfig("cluster3").resolveSibling("admin.token")),
                    "GROUP",
                    group))
            .start();
    pager = new Pager(folder, in.world.controlPlane().port());
  }

  static void assumeTools() {
    assumeThat(SiteManagerPage.missing()).isEmpty();
    for (String tool : List.of("prometheus", "prometheus-alertmanager")) {
      assumeThat(SiteManagerPage.program(tool)).as("%s is not on the PATH", tool).isNotEmpty();
    }
  }

  /** Fails if any situation did. */
  void finish() throws IOException, InterruptedException {
    assertThat(failures).isEmpty();
    browser.outputWriter().close();
    assertThat(browser.waitFor()).as(browser.inputReader().readAllAsString()).isZero();
  }

  @Override
  public void close() {
    browser.destroy();
    pager.close();
  }

  /**
   * @param writing how many VMs of all deployments can write
   * @param cause the reason of the first finding; empty if there is only advice
   * @param critical the reasons of all findings that are red
   */
  void expect(String situation, int writing, String cause, String... critical) {
    sample(
        situation,
        () -> {
          assertThat(writingVms("-A")).as("sandbox").isEqualTo(writing);
          assertThat(metrics("Critical")).as("metrics").containsExactlyInAnyOrder(critical);
          JsonNode console = console("");
          assertThat(console.path("critical").valueStream().map(JsonNode::asText).distinct())
              .as("console")
              .containsExactlyInAnyOrder(critical);
          assertThat(console.path("running").asInt())
              .as("console")
              .isEqualTo(writingVms("-n=production"));
          JsonNode status = status();
          assertThat(errors(status)).as("pgctl").containsExactlyInAnyOrder(critical);
          assertThat(status.findValues("running").stream().mapToInt(JsonNode::asInt).sum())
              .as("pgctl")
              .isEqualTo(writing);
          if (!cause.isEmpty()) {
            assertThat(status.at("/findings/0/reason").asText()).as("pgctl").isEqualTo(cause);
            assertThat(console.path("first").asText()).as("console").isEqualTo(cause);
            assertThat(metrics("Critical|Warning")).as("metrics").contains(cause);
            assertThat(status.path("healthy").asBoolean()).as("pgctl").isFalse();
          }
        });
  }

  /** No view can know what the VMs do, so none may claim to. */
  void expectUnknown(String situation, String reason, String banner) {
    sample(
        situation,
        () -> {
          if (!reason.equals("ControlPlaneDown")) {
            assertThat(metrics(reason.equals("ApiOnlyDown") ? "Warning" : "Critical"))
                .as("metrics")
                .contains(reason);
            assertThat(metrics("Critical")).as("metrics").isSubsetOf(reason);
          }
          JsonNode console = console("");
          assertThat(console.path("banner").asText()).contains(banner);
          assertThat(console.path(reason.equals("ApiOnlyDown") ? "running" : "green").asInt())
              .as("console")
              .isZero();
          JsonNode status = status();
          assertThat(status.at("/findings/0/reason").asText()).as("pgctl").isEqualTo(reason);
          assertThat(status.findValues("running"))
              .as("pgctl")
              .isNotEmpty()
              .allMatch(JsonNode::isNull);
        });
  }

  /**
   * Runs the first command that {@code pgctl status} prints, which must be this one, and answers
   * its prompts.
   */
  String follow(String expected) {
    String command =
        await(expected)
            .atMost(FailoverWorld.TIMEOUT)
            .until(
                () ->
                    NEXT_STEP
                        .matcher(pgctl.type("status").text())
                        .results()
                        .map(step -> step.group(1))
                        .findFirst()
                        .orElse(""),
                next -> next.startsWith(expected));
    Kubectl.Answer result = pgctl.confirm(command);
    System.out.printf("$ pgctl %s%n%s%n", command, result.text());
    assertThat(result.code()).as(result.text()).isZero();
    return result.text();
  }

  /**
   * The sandbox's own truth: the guests that are not paused, and have their disk open on a node
   * where DRBD takes writes.
   */
  int writingVms(String scope) {
    DrbdWorld drbd = in.world.drbd();
    int writing = 0;
    for (Kubectl site : List.of(in.primary, in.dr)) {
      Kubectl.Answer guests =
          site.run(
              "get",
              "vmi",
              scope,
              "--request-timeout=5s",
              "-o",
              "jsonpath={range .items[*]}{.metadata.namespace},{.metadata.name},{.status.nodeName},{.status.conditions[*].type};{end}");
      for (String guest :
          guests.code() == 0 ? guests.text().strip().split(";", -1) : new String[0]) {
        String[] fields = guest.split(",", -1);
        if (fields.length == 4 && !fields[2].isEmpty() && !fields[3].contains("Paused")) {
          String resource =
              resources.computeIfAbsent(
                  fields[0] + "/" + fields[1],
                  _ -> site.field("pvc", fields[1] + "-disk", fields[0], "{.spec.volumeName}"));
          writing +=
              drbd.openOn(fields[2]).contains(resource) && drbd.canWrite(fields[2], resource)
                  ? 1
                  : 0;
        }
      }
    }
    return writing;
  }

  void sample(String situation, ThrowingRunnable views) {
    try {
      await(situation)
          .atMost(sampled.plusMinutes(2))
          .during(sampled)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(3))
          .pollInSameThread()
          .untilAsserted(views);
    } catch (ConditionTimeoutException e) {
      // The later situations are still worth checking.
      failures.add(e.getMessage());
      System.out.println(e.getMessage());
    } finally {
      System.out.printf("# %s%n%s%n", situation, pgctl.type("status").text());
    }
  }

  JsonNode status() throws IOException {
    return ResourceJson.mapper().readTree(pgctl.type("status -o json").text());
  }

  private static Stream<String> errors(JsonNode status) {
    return status
        .path("findings")
        .valueStream()
        .filter(one -> one.path("severity").asText().equals("error"))
        .map(one -> one.path("reason").asText())
        .distinct();
  }

  private List<String> metrics(String severities) throws IOException {
    try (InputStream page =
        URI.create("http://127.0.0.1:" + in.world.controlPlane().port() + "/metrics")
            .toURL()
            .openStream()) {
      return FINDING
          .matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .filter(found -> found.group(2).matches(severities))
          .map(found -> found.group(1))
          .toList();
    } catch (ConnectException e) {
      // The control plane may have just been restarted, and only a failed assertion is tried again.
      throw new AssertionError("the control plane serves no metrics", e);
    }
  }

  /**
   * @param screenshots if not empty, every page is also inspected under this name
   */
  JsonNode console(String screenshots) throws IOException {
    browser.outputWriter().append(screenshots + "\n").flush();
    String line = String.valueOf(browser.inputReader().readLine());
    if (!line.startsWith("{")) {
      browser.outputWriter().close();
      throw new IllegalStateException(line + browser.inputReader().readAllAsString());
    }
    return ResourceJson.mapper().readTree(line);
  }
}
