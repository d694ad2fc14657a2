package io.siterecovery.failover.core.plan.run;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.GroupOutcome;
import io.siterecovery.model.GroupOutcome.Confirmation;
import io.siterecovery.model.GroupOutcome.Vm;
import io.siterecovery.model.GroupOutcome.VmResult;
import io.siterecovery.model.GroupOutcomeBuilder;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.PlanOutcome;
import io.siterecovery.model.PlanOutcomeBuilder;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.model.crd.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records what became of each VM, for the run's report. An attempt is read in the decision that
 * ends it, because its Failover or TestFailover can be deleted before the run ends.
 */
final class GroupOutcomes {

  /** A run must always fit into an API object and a Kafka record, however many VMs it has. */
  private static final int MAX_BYTES = 256 * 1024;

  /** The JSON around a VM's name and message. */
  private static final int BYTES_PER_VM = 50;

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;
  private final Map<String, GroupOutcome> outcomes = new LinkedHashMap<>();

  private GroupOutcomes(RunDraft draft, RunObservation observed) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
    draft.outcomes.forEach(outcome -> outcomes.put(outcome.group(), outcome));
  }

  static void record(RunDraft draft, RunObservation observed) {
    new GroupOutcomes(draft, observed).record();
  }

  /** Copies what a plan's run has recorded into the site recovery that it is a part of. */
  static void copy(RunDraft draft, String plan, Run child) {
    RecoveryRunStatus status = child.status();
    Map<String, GroupOutcome> all = new LinkedHashMap<>();
    Stream.concat(draft.outcomes.stream(), orEmpty(status.outcomes()).stream())
        .forEach(outcome -> all.put(outcome.group(), outcome));
    draft.outcomes = List.copyOf(all.values());
    if (status.result() != null) {
      List<String> skipped = PlanOutcome.skippedApprovals(status.plan(), child.steps());
      draft.plans.add(
          PlanOutcomeBuilder.builder()
              .plan(plan)
              .run(child.name())
              .result(status.result())
              .objectiveSeconds(child.plan().rtoSeconds())
              .rtoSeconds(status.rtoSeconds())
              .skippedApprovals(skipped.isEmpty() ? null : skipped)
              .build());
    }
  }

  private void record() {
    Map<String, Step> before =
        run.steps().stream().collect(Collectors.toMap(Step::name, step -> step));
    for (Step step : draft.groups()) {
      Step was = before.get(step.name());
      if (step.seconds() != null && (was == null || was.seconds() == null)) {
        ended(step);
      }
    }
    draft.result().ifPresent(result -> draft.groups().forEach(step -> complete(step, result)));
    draft.outcomes = fitted(outcomes.values().stream());
  }

  private void ended(Step step) {
    if (run.isTest()) {
      child(step, observed.tests().apply(String.valueOf(step.child())))
          .ifPresent(test -> tested(step, test));
    } else if (step.attempt() > 0 || run.isDryRun()) {
      child(step, observed.failovers().apply(String.valueOf(step.child())))
          .ifPresent(failover -> failedOver(step, failover));
    }
  }

  private void tested(Step step, CustomResourceFact test) {
    GroupOutcomeBuilder outcome = GroupOutcomeBuilder.builder(merge(step, copies(test)));
    if (test.status().has("networks")) {
      outcome.networks(
          ResourceJson.read("networks", test.status().get("networks"), KeptNetworks.class));
    }
    outcomes.put(step.name(), outcome.build());
  }

  private static List<Vm> copies(CustomResourceFact test) {
    return test.status()
        .path("virtualMachines")
        .valueStream()
        .map(vm -> Vm.of(ResourceJson.read("vm", vm, TestFailoverStatus.Machine.class)))
        .toList();
  }

  private Optional<CustomResourceFact> child(Step step, Optional<CustomResourceFact> named) {
    return named
        .filter(child -> child.meta().uid().equals(step.childUid()))
        .filter(
            child -> run.meta().uid().equals(child.meta().annotations().get(ApiGroups.RUN_UID)));
  }

  /** A later attempt that only starts VMs must not hide an earlier loss or confirmation. */
  private void failedOver(Step step, CustomResourceFact failover) {
    FailoverStatus status = ResourceJson.read("status", failover.status(), FailoverStatus.class);
    GroupOutcome merged =
        merge(step, orEmpty(status.virtualMachines()).stream().map(vm -> vm(vm, status)).toList());
    List<String> lossy = new ArrayList<>(orEmpty(merged.lossyFailovers()));
    if (!run.isDryRun()
        && status.dataLoss() != null
        && !status.dataLoss().verdict().equals("NoLoss")
        && lossy.size() < GroupOutcome.MAX_LOSSY_FAILOVERS) {
      lossy.add(failover.meta().uid());
    }
    outcomes.put(
        step.name(),
        GroupOutcomeBuilder.builder(merged)
            .confirmedBy(confirmation(status).orElse(merged.confirmedBy()))
            .lossyFailovers(lossy.isEmpty() ? null : List.copyOf(lossy))
            .confirmingUser(
                confirmation(status).equals(Optional.of(Confirmation.USER))
                    ? status.orderedBy()
                    : merged.confirmingUser())
            .build());
  }

  private static Optional<Confirmation> confirmation(FailoverStatus status) {
    return orEmpty(status.conditions()).stream()
        .filter(condition -> condition.type().equals("SafetyOverridden"))
        .map(Condition::reason)
        .flatMap(reason ->
            switch (String.valueOf(reason)) {
              case "Confirmed" -> Stream.of(Confirmation.USER);
              case "OutOfService" -> Stream.of(Confirmation.OUT_OF_SERVICE_TAINT);
              default -> Stream.empty();
            })
        .findFirst();
  }

  private Vm vm(MemberProgress vm, FailoverStatus status) {
    return new Vm(vm.name(), result(vm, "Completed".equals(status.state())), vm.reason());
  }

  private VmResult result(MemberProgress vm, boolean completed) {
    if (vm.forecast() != null) {
      return switch (vm.forecast().outcome()) {
        case Forecast.READY -> VmResult.PASSED;
        case Forecast.AT_TARGET -> VmResult.AT_TARGET;
        default -> VmResult.FAILED;
      };
    }
    boolean atTarget = vm.cluster().equals(run.target().name());
    if (vm.state().equals("Running")) {
      return atTarget ? VmResult.RUNNING : VmResult.ROLLED_BACK;
    }
    return atTarget && completed && vm.state().equals("Stopped")
        ? VmResult.STOPPED
        : VmResult.NOT_RECOVERED;
  }

  /** An attempt can cover only some of the VMs. The others keep their earlier result. */
  private GroupOutcome merge(Step step, List<Vm> latest) {
    GroupOutcome earlier = outcome(step);
    Map<String, Vm> vms = new LinkedHashMap<>();
    Stream.concat(orEmpty(earlier.virtualMachines()).stream(), latest.stream())
        .forEach(vm -> vms.put(vm.name(), vm));
    GroupOutcome next =
        vms.size() < earlier.total() ? earlier : with(earlier, vms.values().stream());
    outcomes.put(step.name(), next);
    return next;
  }

  /** Names the VMs that no attempt has reported, and those that arrived after their attempt. */
  private void complete(Step step, Result result) {
    VmResult rest = rest(step, result);
    GroupOutcome outcome = outcome(step);
    if (outcome.total() == 0
        || (outcome.virtualMachines() == null
            && rest.isSuccess()
            && outcome.succeeded() < outcome.total())) {
      List<String> members = observed.contents().apply(GroupId.parse(step.name())).vms();
      outcome = with(outcome, members.stream().map(name -> new Vm(name, rest, null)));
    } else if (outcome.virtualMachines() != null
        && (rest.isSuccess() || rest == VmResult.ROLLED_BACK)) {
      outcome =
          with(
              outcome,
              outcome.virtualMachines().stream()
                  .map(vm -> vm.result().isSuccess() ? vm : new Vm(vm.name(), rest, null)));
    }
    outcomes.put(step.name(), outcome);
  }

  private VmResult rest(Step step, Result result) {
    boolean wasOnlyChecked = run.isTest() || (step.attempt() == 0 && step.child() != null);
    if (step.state() == StepState.SUCCEEDED && !wasOnlyChecked) {
      return VmResult.AT_TARGET;
    }
    if (run.isTest() || run.isDryRun()) {
      return VmResult.NOT_TESTED;
    }
    return step.state() == StepState.ROLLED_BACK
            || (result == Result.ROLLED_BACK && step.attempt() > 0)
        ? VmResult.ROLLED_BACK
        : VmResult.NOT_RECOVERED;
  }

  private GroupOutcome outcome(Step step) {
    return outcomes.getOrDefault(
        step.name(),
        GroupOutcomeBuilder.builder().group(step.name()).total(0).succeeded(0).build());
  }

  private static GroupOutcome with(GroupOutcome outcome, Stream<Vm> found) {
    List<Vm> vms = found.map(GroupOutcomes::shortened).toList();
    return GroupOutcomeBuilder.builder(outcome)
        .total(vms.size())
        .succeeded((int) vms.stream().filter(vm -> vm.result().isSuccess()).count())
        .virtualMachines(vms.isEmpty() || vms.size() > Names.MEMBERS ? null : vms)
        .build();
  }

  private static Vm shortened(Vm vm) {
    String message = vm.message();
    int limit = GroupOutcome.MAX_MESSAGE;
    return message == null || message.length() <= limit
        ? vm
        : new Vm(vm.name(), vm.result(), UserText.shortened(message, limit));
  }

  /** Leaves only the numbers of the groups whose VMs no longer fit into a run. */
  static List<GroupOutcome> fitted(Stream<GroupOutcome> all) {
    List<GroupOutcome> fitted = new ArrayList<>();
    int left = MAX_BYTES;
    for (GroupOutcome one : all.toList()) {
      int bytes =
          orEmpty(one.virtualMachines()).stream().mapToInt(GroupOutcomes::bytes).sum()
              + Objects.toString(one.networks(), "").length();
      if (bytes <= left) {
        left -= bytes;
        fitted.add(one);
      } else {
        fitted.add(GroupOutcomeBuilder.builder(one).virtualMachines(null).networks(null).build());
      }
    }
    return List.copyOf(fitted);
  }

  private static int bytes(Vm vm) {
    return BYTES_PER_VM + vm.name().length() + Objects.toString(vm.message(), "").length();
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return Objects.requireNonNullElse(list, List.of());
  }
}
