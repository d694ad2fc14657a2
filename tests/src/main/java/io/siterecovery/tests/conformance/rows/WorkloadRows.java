package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.rows.Checks.causes;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import java.util.List;

/** Kinds that charts consist of. */
public final class WorkloadRows {
  private static final String AREA = "workloads";
  private static final int DISRUPTION_V1 = 21;
  private static final String POD =
      "\"spec\":{\"restartPolicy\":\"%s\",\"containers\":[{\"name\":\"a\",\"image\":\"%s\"}]}";

  private WorkloadRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(
            AREA,
            "Deployment, DaemonSet, StatefulSet: a matching, immutable selector",
            WorkloadRows::selecting),
        Row.of(AREA, "Job: restart policy, immutable template", WorkloadRows::jobs),
        Row.of(AREA, "CronJob: schedule and template", WorkloadRows::cronJobs).since(DISRUPTION_V1),
        Row.of(AREA, "PodDisruptionBudget: one limit", WorkloadRows::budgets).since(DISRUPTION_V1));
  }

  private static void selecting(Target t) throws Exception {
    String apps = "/apis/apps/v1/namespaces/" + t.namespace("apps") + "/";
    for (String plural : List.of("deployments", "daemonsets", "statefulsets")) {
      assertThat(causes(t.api().post(apps + plural, selecting("a", "b"))))
          .as(plural)
          .anyMatch(cause -> cause.contains("`selector` does not match template"));
      done(t.api().post(apps + plural, selecting("a", "a")));
      RawApi.Answer moved =
          t.api()
              .patch(
                  apps + plural + "/x",
                  "merge",
                  "{\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"c\"}},"
                      + "\"template\":{\"metadata\":{\"labels\":{\"app\":\"c\"}}}}}");
      assertThat(causes(moved))
          .as(plural)
          .anyMatch(cause ->
              plural.equals("statefulsets")
                  ? cause.startsWith("spec: Forbidden: updates to")
                  : cause.startsWith("spec.selector") && cause.contains("field is immutable"));
    }
  }

  private static String selecting(String selected, String labelled) {
    return ("{\"metadata\":{\"name\":\"x\"},\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"%s\"}},"
            + "\"template\":{\"metadata\":{\"labels\":{\"app\":\"%s\"}},%s}}}")
        .formatted(selected, labelled, POD.formatted("Always", "i"));
  }

  private static void jobs(Target t) throws Exception {
    String jobs = "/apis/batch/v1/namespaces/" + t.namespace("jobs") + "/jobs";
    String job = "{\"metadata\":{\"name\":\"j\"},\"spec\":{\"template\":{%s}}}";
    assertThat(causes(t.api().post(jobs, job.formatted(POD.formatted("Always", "i")))))
        .anyMatch(cause -> cause.startsWith("spec.template.spec.restartPolicy"));
    done(t.api().post(jobs, job.formatted(POD.formatted("Never", "i"))));
    assertThat(
            causes(
                t.api()
                    .patch(
                        jobs + "/j",
                        "strategic-merge",
                        "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"a\",\"image\":\"new\"}]}}}}")))
        .anyMatch(cause -> cause.contains("field is immutable"));
  }

  private static void cronJobs(Target t) throws Exception {
    String jobs = "/apis/batch/v1/namespaces/" + t.namespace("cron") + "/cronjobs";
    String job =
        "{\"metadata\":{\"name\":\"j\"},\"spec\":{%s\"jobTemplate\":{\"spec\":{\"template\":{"
            + POD.formatted("Never", "i")
            + "}}}}}";
    assertThat(causes(t.api().post(jobs, job.formatted(""))))
        .anyMatch(cause -> cause.startsWith("spec.schedule"));
    done(t.api().post(jobs, job.formatted("\"schedule\":\"0 3 * * *\",")));
  }

  private static void budgets(Target t) throws Exception {
    String budgets =
        "/apis/policy/v1/namespaces/" + t.namespace("budget") + "/poddisruptionbudgets";
    String budget = "{\"metadata\":{\"name\":\"%s\"},\"spec\":{%s\"maxUnavailable\":1}}";
    assertThat(causes(t.api().post(budgets, budget.formatted("a", "\"minAvailable\":1,"))))
        .anyMatch(cause -> cause.contains("cannot be both set"));
    done(t.api().post(budgets, budget.formatted("b", "")));
  }
}
