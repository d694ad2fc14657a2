package io.siterecovery.failover.core.plan.run;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpec.GroupReference;
import io.siterecovery.model.TestFailoverSpec.Shared;
import io.siterecovery.model.TestFailoverSpecBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Tests the groups of a run, each with one TestFailover. These share a namespace, which any of them
 * removes when it ends, so one failure ends the whole test.
 */
final class TestSteps implements StageSteps {

  private final RunDraft draft;
  private final Run run;
  private final RunObservation observed;

  TestSteps(RunDraft draft, RunObservation observed) {
    this.draft = draft;
    this.run = draft.run;
    this.observed = observed;
  }

  @Override
  public void observe() {
    if (draft.phase() == Phase.CLEANING_UP) {
      return;
    }
    for (Step step : started()) {
      Optional<CustomResourceFact> child = child(step);
      if (child.isPresent()) {
        observe(step, child.get());
      } else if (observed.tests().apply(Objects.requireNonNull(step.child())).isPresent()) {
        fail(step, "TestFailover %s was not created by this run".formatted(step.child()));
      } else if (step.childUid() != null) {
        fail(step, "its TestFailover %s was deleted".formatted(step.child()));
      } else if (observed.rejected().containsKey(step.child())) {
        fail(step, "its TestFailover cannot be created: " + observed.rejected().get(step.child()));
      }
    }
  }

  private void observe(Step step, CustomResourceFact child) {
    String phase = child.status().path("phase").asText();
    String message = child.status().path("message").asText("its TestFailover was deleted");
    draft.proceed(step, step.state(), child.meta().uid());
    if (!child.spec().at("/shared/runUid").asText().equals(run.meta().uid())) {
      fail(
          step,
          "TestFailover %s has lost spec.shared. Apply the current CRDs to the quorum cluster"
              .formatted(step.child()));
    } else if (child.meta().deleting()
        || child.status().has("removedAt")
        || phase.equals(TestFailoverPolicy.FAILED)
        || phase.equals(TestFailoverPolicy.CLEANING)) {
      fail(step, message);
    } else if (phase.equals(TestFailoverPolicy.SUCCEEDED)) {
      draft.finish(step, StepState.SUCCEEDED, message);
    } else if (phase.equals(TestFailoverPolicy.MACHINES) && draft.committedAt == null) {
      draft.proceed(step, StepState.HELD, child.meta().uid());
    }
  }

  private void fail(Step step, String why) {
    draft.abort("%s: %s".formatted(step.name(), why));
    draft.fail(step, false, why);
  }

  @Override
  public boolean check() {
    draft.groups().stream()
        .filter(step -> !observed.groups().apply(GroupId.parse(step.name())).isAt(run.source()))
        .forEach(step ->
            draft.fail(
                step,
                false,
                "it is not active on %s. The target of a test must be the standby site of all groups"
                    .formatted(run.source())));
    return true;
  }

  /**
   * Snapshots one group at a time, last stage first, so that no database is older than its clients.
   * Returns whether the disks of all groups are copied.
   */
  boolean snapshot() {
    for (Step step : draft.groups().reversed()) {
      if (step.state() == StepState.PENDING) {
        draft.begin(step, StepState.RUNNING, 1, run.childName(GroupId.parse(step.name()), 1));
        return false;
      }
      if (child(step).filter(test -> test.status().path("writePause").has("until")).isEmpty()) {
        return false;
      }
    }
    return draft.groups().stream().allMatch(step -> step.state() == StepState.HELD);
  }

  @Override
  public boolean recover(Stage stage) {
    for (Step step : draft.groups(stage)) {
      if (step.state() == StepState.HELD) {
        draft.begin(step, StepState.RUNNING, step.attempt(), step.child());
      }
    }
    return draft.groups(stage).stream().allMatch(Steps::isDone);
  }

  @Override
  public List<Step> notRecovered() {
    return draft.groups().stream().filter(step -> step.state() != StepState.SUCCEEDED).toList();
  }

  /** A test that was cut short has nothing worth inspecting. */
  boolean areKept() {
    return Boolean.TRUE.equals(run.spec().keep()) && draft.failure == null;
  }

  boolean areRemoved() {
    return started().stream().allMatch(step -> child(step).isEmpty());
  }

  @Override
  public List<RunEffect> effects() {
    return started().stream().flatMap(step -> effect(step).stream()).toList();
  }

  private Optional<RunEffect> effect(Step step) {
    String name = Objects.requireNonNull(step.child());
    Optional<CustomResourceFact> child = child(step);
    if (draft.phase() == Phase.CLEANING_UP) {
      return child
          .filter(test -> !test.meta().deleting() && !areKept())
          .map(test -> new RunEffect.DeleteTest(name, test.meta().uid()));
    }
    if (step.state() != StepState.RUNNING) {
      return Optional.empty();
    }
    if (child.isEmpty()) {
      return Optional.of(new RunEffect.CreateTest(name, spec(GroupId.parse(step.name()))));
    }
    return child
        .filter(test -> draft.committedAt != null && test.spec().at("/shared/hold").asBoolean())
        .map(test -> new RunEffect.ReleaseTest(name, test.meta().uid()));
  }

  private TestFailoverSpec spec(GroupId group) {
    String suffix = run.copyNames(group.namespace()).suffix();
    return TestFailoverSpecBuilder.builder()
        .protectionGroupRef(new GroupReference(group.name(), group.namespace()))
        .testNamespace(run.testNamespace())
        .cleanupPolicy("Manual")
        .retentionTime("24h")
        .keepNetworks(run.spec().keepNetworks())
        .shared(new Shared(run.meta().uid(), suffix.isEmpty() ? null : suffix, true))
        .build();
  }

  private List<Step> started() {
    return draft.groups().stream().filter(step -> step.child() != null).toList();
  }

  private Optional<CustomResourceFact> child(Step step) {
    return Optional.ofNullable(step.child())
        .flatMap(observed.tests())
        .filter(test -> run.meta().uid().equals(test.meta().annotations().get(ApiGroups.RUN_UID)));
  }
}
