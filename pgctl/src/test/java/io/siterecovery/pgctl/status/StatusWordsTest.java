package io.siterecovery.pgctl.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@code pgctl explain} complete. Most words that status prints are string literals of the
 * control plane, which pgctl does not depend on, so this test reads the sources that have them.
 */
class StatusWordsTest {

  private static final List<Path> SOURCES =
      List.of(
          Path.of("src/main/java"),
          Path.of("../core/src/main/java"),
          Path.of("../failover-verticles/src/main/java"));

  /** The sources of site statuses, readiness reasons, VM states, sync states and findings. */
  private static final Pattern FILES =
      Pattern.compile(
          "(Verdict|SiteHealth|Reason|ReadinessConditions|OwnershipConditions"
              + "|MemberStatuses|ReplicationHealth|SiteLoss\\w+|ClusterSurvey|FindingType|ConnectionFindings|StatusReport|StatusText|\\w*Advice)\\.java");

  private static final Pattern TERM = Pattern.compile("\"((?:[A-Z][a-z]+)+)\"");

  /** Words of those files that status never prints. */
  private static final Set<String> NOT_PRINTED =
      Set.of(
          "True",
          "False",
          "Fenced",
          "Asked",
          "Admission",
          "AlreadyExists",
          "NotEnforced",
          "Held",
          "DesiredState",
          "Owned",
          "Synced");

  @Test
  void explain_covers_every_term_that_status_can_print() throws IOException {
    Runbook runbook = Runbook.read();
    Set<String> terms = terms();
    assertThat(terms)
        .as("a source file was renamed")
        .contains(
            "SiteDown",
            "OutOfSync",
            "NoHolder",
            "InOperation",
            "Unreachable",
            "Waiting",
            "FailbackPending");
    assertThat(terms.stream().filter(term -> runbook.rows(term).isEmpty()))
        .as("words that no table of docs/status.md has in its first column")
        .isEmpty();
  }

  private static Set<String> terms() throws IOException {
    Set<String> terms = new TreeSet<>();
    for (Path root : SOURCES) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file :
            files.filter(one -> FILES.matcher(one.getFileName().toString()).matches()).toList()) {
          TERM.matcher(Files.readString(file)).results().forEach(term -> terms.add(term.group(1)));
        }
      }
    }
    terms.removeAll(NOT_PRINTED);
    return terms;
  }
}
