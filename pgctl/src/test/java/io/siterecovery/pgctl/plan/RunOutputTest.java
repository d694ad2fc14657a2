package io.siterecovery.pgctl.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.RunReport;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunOutputTest {

  private static final Instant START = Instant.parse("2027-01-09T02:00:00Z");
  private static final String STARTED =
      "startedAt: '2027-01-09T02:00:00Z'\nsourceCluster: east\ntargetCluster: west\n";
  private static final String COMPLETED =
      STARTED
          + """
          committedAt: '2027-01-09T02:00:05Z'
          finishedAt: '2027-01-09T02:01:40Z'
          state: Completed
          result: Unverified
          rtoSeconds: 99
          plan: {digest: x, resolved: {rtoSeconds: 60, stages: []}}
          earlierAttempts:
            - {name: dba, stage: data, state: Failed, attempt: 1, startedAt: '2027-01-09T02:00:09Z', seconds: 11, message: rejected by dba}
          steps:
            - {name: shop/db, stage: data, state: Succeeded, attempt: 1, child: c, startedAt: '2027-01-09T02:00:03Z', seconds: 6, message: done, rule: F, dataLoss: Unknown}
            - {name: dba, stage: data, state: Skipped, attempt: 2, startedAt: '2027-01-09T02:00:30Z', seconds: 60, message: skipped by alice}
            - {name: shop/web, stage: web, state: Succeeded, attempt: 1, child: c, startedAt: '2027-01-09T02:00:01Z', seconds: 99, message: done, dataLoss: NoLoss}
          """;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final Terminal terminal =
      Terminal.plain(new PrintStream(printed, true, UTF_8), System.err);

  @Test
  void the_timeline_prints_each_change_once_and_in_order() {
    Timeline timeline =
        new Timeline(new ProgressPrinter(terminal), "shop-1", spec("type: planned"));
    RecoveryRunStatus stopping =
        status(
            STARTED
                + """
                steps:
                  - {name: shop/db, stage: data, state: Running, attempt: 1, startedAt: '2027-01-09T02:00:03Z'}
                  - {name: shop/web, stage: web, state: Held, attempt: 1, startedAt: '2027-01-09T02:00:01Z'}
                """);
    timeline.accept(status("{}"), START);
    timeline.accept(stopping, START.plusMillis(3200));
    timeline.accept(stopping, START.plusSeconds(4));
    timeline.accept(status(COMPLETED), START.plusSeconds(500));
    assertThat(printed.toString(UTF_8))
        .isEqualTo(
            """
            ▶ Run shop-1: planned, plan shop, from east to west
              0:03 ✓ [web] shop/web: stopped, and its replication is verified
              0:03 ▶ [data] shop/db: stopping
              0:05 ● committed: all groups are stopped and verified, and now start on west
              0:09 ✓ [data] shop/db: done
              0:20 ✗ [data] dba: rejected by dba
              1:30 - [data] dba (attempt 2): skipped by alice
              1:40 ✓ [web] shop/web: done
            """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          planned   | state: Completed, phase: Completed, result: Verified | 0
          planned   | state: Failed, phase: Failed, result: Refused     | 1
          test      | state: Failed, phase: Failed, result: Partial     | 1
          planned   | state: Failed, phase: Failed, result: RolledBack  | 3
          emergency | state: Failed, phase: Failed, result: Partial     | 4
          planned   | phase: Stopping                    | 5
          planned   | phase: Waiting                     | 6
          """)
  void the_exit_code_reflects_the_state_of_production(String type, String status, int code) {
    assertThat(RunAdvice.outcome(spec("type: " + type), status("{" + status + "}")).code())
        .isEqualTo(code);
  }

  @Test
  void the_report_lists_what_the_run_has_not_verified() {
    RunReport report = report("type: planned");
    assertThat(report.rto()).isEqualTo(new RunReport.Rto(60, 99L, false, false));
    assertThat(report.dataLoss()).isEqualTo("Unknown");
    assertThat(String.join("\n", report.notTested()))
        .contains(
            "no verify step",
            "skipped: dba.",
            "confirmed for: shop/db.",
            "site loss",
            "Failback to east");
    assertThat(String.join("\n", report("type: test").notTested()))
        .contains("isolated network")
        .doesNotContain("Failback");
    assertThat(report("dryRun: true").notTested()).singleElement().asString().contains("dry run");
    assertThat(ReportPage.of(report))
        .contains(
            "objective missed", "The service was not verified", "rejected by dba", report.digest());
  }

  @Test
  void text_from_users_stays_text_and_the_printed_json_has_the_digest() throws Exception {
    RunReport report = report("reason: \"<script>a</script> \\e[2J \\u202e \\x7f é\"");
    terminal.document(report.json().stripTrailing());
    assertThat(report.digest())
        .isEqualTo(
            "sha256:"
                + HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(printed.toByteArray())));
    printed.reset();
    terminal.document(ReportPage.of(report));
    assertThat(printed.toString(UTF_8))
        .contains("&lt;script&gt;a")
        .doesNotContain("<script", "\u001b", "\u202e");
  }

  /** Archived events hold digests of reports that pgctl must be able to print again. */
  @Test
  void the_same_run_gives_the_same_bytes_in_every_release_of_this_report_version() {
    RunReport report = report("type: planned");
    assertThat(report.reportVersion() + " " + report.digest())
        .isEqualTo("1 sha256:d1a13049332dc8dbbaca82cac5aef1ddd8eec3188e58dcd25d405777c25127b2");
  }

  @Test
  void a_run_that_ended_under_version_2_keeps_its_bytes_too() {
    String more =
        """
        reportVersion: 2
        failure: the run was cancelled
        outcomes:
        - {group: shop/db, total: 1, succeeded: 1, virtualMachines: [{name: db-1, result: Running}], confirmedBy: OutOfServiceTaint, lossyFailovers: [u]}
        measuredLosses: [{failoverUid: u, dataLoss: NoLoss, dataLossDetail: none}]
        """;
    RunReport report =
        RunReport.of("prod", "shop-1", "uid", spec("type: emergency"), status(COMPLETED + more));

    assertThat(report.json()).contains("db-1").doesNotContain("measuredLosses");
    assertThat(report.reportVersion() + " " + report.digest())
        .isEqualTo("2 sha256:71a9fd43c5c8dcefa10e87ba57c1d2ad1798322b6c72352448b44e504962d9dd");
  }

  @Test
  void a_report_of_version_1_leaves_out_what_only_later_versions_have() {
    RunReport report =
        RunReport.of(
            "prod",
            "shop-1",
            "uid",
            spec("type: planned"),
            status(COMPLETED + "failure: cancelled"));

    assertThat(report.digest()).isEqualTo(report("type: planned").digest());
    assertThat(ReportPage.of(report)).contains("Recovered 2 of 2 groups", "(not recorded)");
  }

  private static RunReport report(String spec) {
    return RunReport.of("prod", "shop-1", "uid", spec(spec), status(COMPLETED));
  }

  private static RecoveryRunSpec spec(String more) {
    return read("{plan: shop, targetCluster: dr, " + more + "}", RecoveryRunSpec.class);
  }

  private static RecoveryRunStatus status(String yaml) {
    return read(yaml, RecoveryRunStatus.class);
  }

  private static <T extends Record> T read(String yaml, Class<T> type) {
    try {
      return ResourceJson.read("", new YAMLMapper().readTree(yaml), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
