package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.siterecovery.model.RecoveryRunStatus.Decision;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The audit report of a finished run. It follows from the RecoveryRun alone, so the control plane
 * and pgctl derive the same bytes, and the digest in the closing event vouches for a saved copy.
 *
 * @param reportVersion the version under which the run ended. The bytes of a version never change
 * @param dataLoss the worst verdict of all groups; unset if no group was failed over
 * @param notTested what a reader must not conclude from this run
 * @param failure unset in version 1, as are the components after it
 */
public record RunReport(
    int reportVersion,
    String deployment,
    String run,
    String uid,
    @Nullable String planName,
    String type,
    boolean dryRun,
    @Nullable String reason,
    @Nullable String requestedBy,
    @Nullable String sourceCluster,
    @Nullable String targetCluster,
    String state,
    Result result,
    String message,
    @Nullable Instant startedAt,
    @Nullable Instant outageSince,
    @Nullable Instant committedAt,
    @Nullable Instant finishedAt,
    Rto rto,
    @Nullable String dataLoss,
    List<String> notTested,
    List<String> warnings,
    List<Step> steps,
    List<Step> earlierAttempts,
    List<Decision> decisions,
    List<String> suspended,
    RecoveryRunStatus.@Nullable Plan plan,
    @Nullable String failure,
    @Nullable List<GroupOutcome> outcomes,
    @Nullable List<PlanOutcome> plans,
    @Nullable Boolean unattended) {

  /** The version that a run stores when it ends. A run that has stored none has version 1. */
  public static final int VERSION = 2;

  /**
   * @param met unset unless there are both an objective and a measurement
   * @param serviceVerified whether the measurement ends with a check of the service, rather than
   *     with the start of its VMs
   */
  public record Rto(
      @Nullable Integer objectiveSeconds,
      @Nullable Long measuredSeconds,
      @Nullable Boolean met,
      boolean serviceVerified) {}

  /** The report of a run whose {@code status.state} is set. */
  public static RunReport of(
      String deployment, String run, String uid, RecoveryRunSpec spec, RecoveryRunStatus status) {
    Integer objective = status.plan() == null ? null : status.plan().resolved().rtoSeconds();
    Long measured = status.rtoSeconds();
    boolean dryRun = Boolean.TRUE.equals(spec.dryRun());
    int version = Objects.requireNonNullElse(status.reportVersion(), 1);
    return RunReportBuilder.builder()
        .reportVersion(version)
        .deployment(deployment)
        .run(run)
        .uid(uid)
        .planName(spec.plan())
        .type(Objects.requireNonNullElse(spec.type(), RecoveryRunSpec.PLANNED))
        .dryRun(dryRun)
        .reason(spec.reason())
        .requestedBy(status.requestedBy())
        .sourceCluster(status.sourceCluster())
        .targetCluster(status.targetCluster())
        .state(Objects.requireNonNull(status.state()))
        .result(Objects.requireNonNull(status.result()))
        .message(Objects.requireNonNullElse(status.message(), ""))
        .startedAt(status.startedAt())
        .outageSince(status.outageSince())
        .committedAt(status.committedAt())
        .finishedAt(status.finishedAt())
        .rto(
            new Rto(
                objective,
                measured,
                (objective == null || measured == null) ? null : measured <= objective,
                status.result() == Result.VERIFIED))
        .dataLoss(
            (dryRun || status.committedAt() == null) ? null : worstLoss(orEmpty(status.steps())))
        .notTested(ReportGaps.of(spec, status))
        .warnings(orEmpty(status.warnings()))
        .steps(orEmpty(status.steps()))
        .earlierAttempts(orEmpty(status.earlierAttempts()))
        .decisions(orEmpty(status.decisions()))
        .suspended(orEmpty(status.suspended()))
        .plan(status.plan())
        .failure(version == 1 ? null : status.failure())
        .outcomes(version == 1 ? null : orEmpty(status.outcomes()))
        .plans(status.plans())
        .unattended((version > 1 && Boolean.TRUE.equals(spec.unattended())) ? true : null)
        .build();
  }

  @JsonIgnore
  boolean isTest() {
    return type.equals(RecoveryRunSpec.TEST);
  }

  Optional<GroupOutcome> outcome(String group) {
    return orEmpty(outcomes).stream().filter(one -> one.group().equals(group)).findFirst();
  }

  /** An unknown loss has no upper bound, so it is worse than a known one. */
  private static @Nullable String worstLoss(List<Step> steps) {
    return List.of("Unknown", "Lossy", "NoLoss").stream()
        .filter(verdict -> steps.stream().anyMatch(step -> verdict.equals(step.dataLoss())))
        .findFirst()
        .orElse(null);
  }

  static <T> List<T> orEmpty(@Nullable List<T> list) {
    return Objects.requireNonNullElse(list, List.of());
  }

  /** The report in printable ASCII, so that no terminal or locale changes its bytes. */
  public String json() {
    DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
    DefaultPrettyPrinter printer =
        new DefaultPrettyPrinter(
                Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withArrayEmptySeparator(""))
            .withObjectIndenter(indenter)
            .withArrayIndenter(indenter);
    try {
      return ResourceJson.mapper()
              .writer(printer)
              .with(JsonWriteFeature.ESCAPE_NON_ASCII)
              .writeValueAsString(this)
              .replace("\u007f", "\\u007F")
          + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a report consists of records", e);
    }
  }

  /** {@code sha256:} and what {@code sha256sum} prints for {@link #json()}. */
  public String digest() {
    try {
      return "sha256:"
          + HexFormat.of()
              .formatHex(
                  MessageDigest.getInstance("SHA-256")
                      .digest(json().getBytes(StandardCharsets.US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
