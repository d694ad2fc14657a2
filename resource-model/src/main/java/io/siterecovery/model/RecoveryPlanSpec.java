package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The order in which the groups of a service are recovered, and the steps between them. */
public record RecoveryPlanSpec(
    @Schema(
            value =
                "Stages in start order. A planned run stops them in reverse "
                    + "order. A plan has at most 256 groups and 64 steps.",
            minItems = 1,
            maxItems = MAX_STAGES,
            key = "name")
        List<Stage> stages,
    @Schema(
            value = "Recovery time objective: the longest acceptable outage, in seconds.",
            min = 1,
            max = 604800)
        @Nullable Integer rtoSeconds,
    @Schema("VMs at the target that may be stopped if the service does not fit otherwise.")
        @Nullable Suspend suspend,
    @Schema(
            value =
                "Steps that a planned run takes at the source, in order, before it stops any group.",
            maxItems = MAX_STEPS)
        @Nullable List<Step> beforeStop,
    @Schema(
            value =
                "Steps that check the service, in order, once all stages have ended. The outage lasts until they succeed.",
            maxItems = MAX_STEPS)
        @Nullable List<Step> verify,
    @Schema(
            value =
                "Hooks that a planned run takes at the source, in order, after it was rolled back.",
            maxItems = MAX_STEPS)
        @Nullable List<Step> afterRollback,
    @Schema("Creates runs of type test on a schedule.")
        @Rule(
            value = "!has(self.verification)",
            message = "a plan's tests run its verify steps: move the probes to spec.verify")
        ProtectionGroupSpec.@Nullable TestSchedule testSchedule) {

  public static final int MAX_STAGES = 16;
  public static final int MAX_GROUPS = 256;
  public static final int MAX_STEPS = 64;

  static final String REFERENCE = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$";

  public static final String PAUSE = "Pause";
  public static final String CONTINUE = "Continue";

  public List<Step> stepsBeforeStop() {
    return Objects.requireNonNullElse(beforeStop, List.of());
  }

  public List<Step> stepsToVerify() {
    return Objects.requireNonNullElse(verify, List.of());
  }

  public List<Step> stepsAfterRollback() {
    return Objects.requireNonNullElse(afterRollback, List.of());
  }

  /** All steps, in the order in which a run can reach them. */
  public Stream<Step> steps() {
    return Stream.of(
            stepsBeforeStop().stream(),
            stages.stream().flatMap(Stage::steps),
            stepsToVerify().stream(),
            stepsAfterRollback().stream())
        .flatMap(steps -> steps);
  }

  public record Suspend(
      @Schema(
              value =
                  "Namespaces of the deployment. Only VMs that are in no group, and have the label siterecovery.trilio.io/suspendable: \"true\", are stopped.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH,
              minItems = 1,
              maxItems = 64)
          List<String> namespaces) {}

  /** Groups that are recovered in parallel. */
  public record Stage(
      @Schema(value = "Name of the stage.", pattern = Names.LABEL, maxLength = Names.LABEL_LENGTH)
          String name,
      @Schema(value = "ProtectionGroups of the stage.", maxItems = MAX_GROUPS)
          @Nullable List<GroupRef> groups,
      @Schema(
              "Selects ProtectionGroups by their labels. A group belongs to the "
                  + "first stage that names or selects it.")
          @Nullable Selector selector,
      @Schema(value = "Steps to run, in order, before the groups start.", maxItems = MAX_STEPS)
          @Nullable List<Step> before,
      @Schema(value = "Steps to run, in order, once the groups run.", maxItems = MAX_STEPS)
          @Nullable List<Step> after,
      @Schema(
              value =
                  "What happens if a group fails to recover. Pause: wait for a "
                      + "RecoveryDecision. Continue: go on without it. Defaults to "
                      + "Pause in planned runs, and to Continue in others.",
              words = {PAUSE, CONTINUE})
          @Nullable String onFailure) {

    public List<GroupRef> namedGroups() {
      return Objects.requireNonNullElse(groups, List.of());
    }

    public List<Step> stepsBefore() {
      return Objects.requireNonNullElse(before, List.of());
    }

    public List<Step> stepsAfter() {
      return Objects.requireNonNullElse(after, List.of());
    }

    public Stream<Step> steps() {
      return Stream.concat(stepsBefore().stream(), stepsAfter().stream());
    }
  }

  public record GroupRef(
      @Schema(
              value = "Namespace of the group's VMs.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          String namespace,
      @Schema(
              value = "Name of the ProtectionGroup.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.OWN_NAME_LENGTH)
          String name) {}

  /** Namespaces are required, so that nobody can label a group of their own into a plan. */
  public record Selector(
      @Schema(
              value = "Namespaces of the groups' VMs.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH,
              minItems = 1,
              maxItems = MAX_GROUPS)
          List<String> namespaces,
      @Schema(
              value =
                  "Labels that a group must have. If unset, all groups of the "
                      + "namespaces are selected.",
              maxLength = Names.LABEL_LENGTH,
              maxItems = 16)
          @Nullable Map<String, String> matchLabels) {}

  /**
   * An approval or a hook. A hook only names what it runs, so that a plan's author cannot borrow
   * the control plane's rights.
   */
  @Rule(
      value =
          "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1",
      message = "a step must set exactly one of approval, job, http and probe")
  @Rule(
      value =
          "!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))",
      message = "timeoutSeconds, retries and onFailure apply only to hooks: remove them")
  public record Step(
      @Schema(
              value = "Name of the step, unique in the plan.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          String name,
      @Schema(
              "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe.")
          @Nullable When when,
      @Schema("Waits until a user approves with a RecoveryDecision.") @Nullable Approval approval,
      @Schema("Runs the job template of a CronJob.") @Nullable JobHook job,
      @Schema("Posts the run's context to a URL. A 2xx status succeeds.") @Nullable HttpHook http,
      @Schema("Checks a port of a VM of the plan, until it responds or the timeout expires.")
          @Nullable ProbeHook probe,
      @Schema(
              value = "Timeout of each attempt of a hook, in seconds. Defaults to 300.",
              min = 1,
              max = 86400)
          @Nullable Integer timeoutSeconds,
      @Schema(
              value = "How often a failed hook is repeated automatically. Defaults to 0.",
              min = 0,
              max = 10)
          @Nullable Integer retries,
      @Schema(
              value =
                  "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others.",
              words = {PAUSE, CONTINUE})
          @Nullable String onFailure) {}

  public record JobHook(
      @Schema(
              value =
                  "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>.",
              pattern = REFERENCE,
              maxLength = Names.QUALIFIED_LENGTH)
          String cronJob) {}

  public record HttpHook(
      @Schema(
              value =
                  "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>.",
              pattern = REFERENCE,
              maxLength = Names.QUALIFIED_LENGTH)
          String secret) {}

  @Rule(
      value = "has(self.tcp) != has(self.http)",
      message = "a probe must set exactly one of tcp and http")
  public record ProbeHook(
      @Schema(
              value = "A VM of one of the plan's groups, as <namespace>/<name>.",
              pattern = REFERENCE,
              maxLength = Names.QUALIFIED_LENGTH)
          String vm,
      @Schema("Succeeds if a TCP connection to the port can be opened.")
          TestFailoverSpec.Probe.@Nullable Tcp tcp,
      @Schema("Succeeds if an HTTP GET request returns the expected status.")
          TestFailoverSpec.Probe.@Nullable Http http) {}

  public record When(
      @Schema(
              value = "Types of run that include the step.",
              words = {RecoveryRunSpec.PLANNED, RecoveryRunSpec.EMERGENCY, RecoveryRunSpec.TEST},
              minItems = 1,
              maxItems = 8)
          @Nullable List<String> types,
      @Schema(
              value = "Target clusters of the runs that include the step.",
              maxLength = Names.SUBDOMAIN_LENGTH,
              minItems = 1,
              maxItems = 8)
          @Nullable List<String> targets) {}

  public record Approval(
      @Schema(
              value = "Kubernetes user names. One of these users must approve.",
              minLength = 1,
              maxLength = 256,
              minItems = 1,
              maxItems = 16)
          List<String> users,
      @Schema("If true, the user who requested the run cannot approve.")
          @Nullable Boolean notRequester,
      @Schema(
              value = "How long the approval is expected to take, for the forecast.",
              min = 0,
              max = 86400)
          @Nullable Integer expectedSeconds,
      @Schema(
              value =
                  "What the approver should check or do first. It is shown wherever the run asks for the approval.",
              maxLength = 1024)
          @Nullable String instructions) {}
}
