package io.siterecovery.failover.core.plan.run;

import io.siterecovery.common.SiteRecoveries;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.resolve.PlanResolver;
import io.siterecovery.failover.core.plan.resolve.PlanResolver.Resolution;
import io.siterecovery.failover.core.plan.site.SiteSelection;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.ResourceJson;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts or refuses a new run, and resolves its plan. Nothing is changed before that is stored.
 */
public final class RunStart {

  /** How long a new run waits until the deployment's groups are listed. */
  public static final Duration LIST_TIMEOUT = Duration.ofSeconds(30);

  /** A request that no control plane read for this long may no longer be wanted. */
  private static final Duration MAX_AGE = FailoverTimeouts.DEFAULT.failover();

  /**
   * @param plan the RecoveryPlan that the run names, if it exists
   * @param restored the run is a copy, from a backup, of one that was already accepted
   * @param approversVerified the API server rejects decisions that name another user
   * @param hooks not read for an emergency, in which a hook fails when its turn comes
   * @param site read only for a run that chooses its own groups and plans
   */
  public record Observed(
      Instant now,
      Optional<CustomResourceFact> plan,
      Inventory inventory,
      Optional<String> requester,
      boolean restored,
      boolean approversVerified,
      HookChecks hooks,
      SiteSelection.Observed site) {}

  private final Run run;
  private final Observed observed;
  private final Inventory inventory;
  private final RunDraft draft;
  private final List<String> unresolved = new ArrayList<>();
  private @Nullable List<RecoveryRunSpec.Group> chosen;

  private RunStart(Run run, Observed observed) {
    this.run = run;
    this.observed = observed;
    this.inventory = observed.inventory();
    this.draft = new RunDraft(run, observed.now());
  }

  /** The run's first status; empty while it has to wait for the list of groups. */
  public static Optional<RecoveryRunStatus> decide(Run run, Observed observed) {
    return new RunStart(run, observed).decide();
  }

  private Optional<RecoveryRunStatus> decide() {
    draft.requestedBy = observed.requester().orElse(null);
    Optional<String> refusal = checkRequest();
    if (refusal.isPresent()) {
      return refuse(refusal.get());
    }
    ClusterId target = inventory.siteOf().apply(run.spec().targetCluster()).orElseThrow();
    ClusterId source = inventory.otherThan(target);
    if (SiteRecoveries.followsPlans(run.spec())) {
      return afterListing(false, () -> chooseGroups(source, target));
    }
    if (run.isSiteRecovery()) {
      return accept(PlanResolver.independent(run.listed()).plan(), source, target);
    }
    Optional<RecoveryPlanSpec> plan =
        observed.plan().map(fact -> ResourceJson.read("spec", fact.spec(), RecoveryPlanSpec.class));
    Resolution found =
        plan.map(spec ->
                PlanResolver.resolve(
                    spec, inventory, PlanResolver.appliesTo(spec, run.type(), target, inventory)))
            .orElseGet(() -> PlanResolver.allGroups(source, inventory));
    Resolution resolved =
        observed.plan().map(fact -> found.without(lost(found, fact))).orElse(found);
    boolean namesAll =
        plan.filter(spec -> spec.stages().stream().allMatch(stage -> stage.selector() == null))
            .isPresent();
    Supplier<Optional<RecoveryRunStatus>> next = () -> start(plan, resolved, source, target);
    return namesAll && resolved.problems().isEmpty() ? next.get() : afterListing(namesAll, next);
  }

  /**
   * Waits until the deployment's groups are listed.
   *
   * @param namesAll whether the run can tell without the list which groups it lacks
   */
  private Optional<RecoveryRunStatus> afterListing(
      boolean namesAll, Supplier<Optional<RecoveryRunStatus>> next) {
    if (!inventory.complete()) {
      if (observed.now().isBefore(run.meta().createdAt().plus(LIST_TIMEOUT))) {
        return Optional.empty();
      }
      // An emergency recovers the groups that are known, rather than none.
      if (!run.isEmergency()) {
        return refuse(
            "the deployment's groups cannot be listed. To check the sites, run: pgctl status");
      }
      if (!namesAll) {
        unresolved.add(
            "the deployment's groups could not all be listed. To see them, run: pgctl status");
      }
    }
    return next.get();
  }

  private Optional<RecoveryRunStatus> chooseGroups(ClusterId source, ClusterId target) {
    SiteSelection site = SiteSelection.of(run, target, inventory, observed.site());
    if (!site.delegated().isEmpty()) {
      draft.warn("these groups are left to other runs: " + Lists.first(site.delegated(), "; "));
    }
    if (!site.unprotected().isEmpty()) {
      unresolved.add(
          "these groups have no active site, and cannot fail over: %s. To see why, run: pgctl status"
              .formatted(Lists.first(site.unprotected(), ", ")));
    }
    chosen = site.groups();
    return site.refusal(source)
        .flatMap(this::refuse)
        .or(() -> accept(PlanResolver.independent(site.groups()).plan(), source, target));
  }

  private Optional<RecoveryRunStatus> start(
      Optional<RecoveryPlanSpec> plan, Resolution resolved, ClusterId source, ClusterId target) {
    // A plan never prevents a recovery: an emergency takes the groups that it can resolve.
    boolean goesOn = run.isEmergency() && plan.isPresent() && resolved.groupCount() > 0;
    if (goesOn) {
      unresolved.addAll(resolved.problems());
    } else if (!resolved.problems().isEmpty()) {
      return refuse(
          plan.isPresent()
              ? "RecoveryPlan %s is invalid: %s".formatted(run.spec().plan(), resolved.message())
              : resolved.message());
    }
    List<String> unusable = new ArrayList<>();
    plan.ifPresent(spec -> unusable.addAll(checkHooks(spec, resolved.plan(), target)));
    plan.map(observed.hooks()::namespaceProblems)
        .orElse(List.of())
        .forEach(run.isEmergency() ? draft::warn : unusable::add);
    if (!unusable.isEmpty() && (!run.isEmergency() || run.isDryRun())) {
      return refuse(
          "RecoveryPlan %s is invalid: %s"
              .formatted(run.spec().plan(), Lists.first(unusable, "; ")));
    }
    plan.filter(_ -> run.isTest()).ifPresent(spec -> recordUntested(spec, resolved.plan()));
    RecoveryPlanSpec included = new PlanSubset(draft, observed.hooks()).of(resolved.plan());
    if (included.stages().stream().allMatch(stage -> stage.namedGroups().isEmpty())) {
      return refuse(
          "spec.groups: RecoveryPlan %s includes none of these groups. Correct the list"
              .formatted(run.spec().plan()));
    }
    return checkApprovals(included)
        .flatMap(this::refuse)
        .or(() -> accept(included, source, target));
  }

  private List<String> lost(Resolution found, CustomResourceFact plan) {
    return found.lost(
        ResourceJson.read("status", plan.status(), RecoveryPlanStatus.class),
        plan.meta().generation(),
        inventory);
  }

  private Optional<String> checkRequest() {
    RecoveryRunSpec spec = run.spec();
    if (observed.restored()) {
      return Optional.of(
          "this run was restored from a backup, and is not repeated. To recover the service, create a new RecoveryRun");
    }
    if (run.meta().createdAt().plus(MAX_AGE).isBefore(observed.now())) {
      return Optional.of(
          "no control plane read this run within %d minutes. If it is still needed, create a new RecoveryRun"
              .formatted(MAX_AGE.toMinutes()));
    }
    Optional<ClusterId> target = inventory.siteOf().apply(spec.targetCluster());
    if (target.isEmpty()) {
      return Optional.of(inventory.unknownSite("spec.targetCluster", spec.targetCluster()));
    }
    if (spec.allGroups() == null) {
      return observed.plan().isPresent() || run.isSiteRecovery()
          ? Optional.empty()
          : Optional.of(
              "spec.plan: this namespace has no RecoveryPlan %s. Create it, or correct the name"
                  .formatted(spec.plan()));
    }
    if (run.isTest() && run.isSiteRecovery()) {
      return Optional.of(
          "spec.allGroups.followPlans: a test cannot follow all plans. Remove the field, or test one plan at a time");
    }
    Optional<ClusterId> from = inventory.siteOf().apply(spec.allGroups().from());
    if (from.isEmpty()) {
      return Optional.of(inventory.unknownSite("spec.allGroups.from", spec.allGroups().from()));
    }
    return from.filter(target.get()::equals)
        .map(site ->
            "spec.allGroups.from: %s is also the target. Set targetCluster to %s"
                .formatted(site, inventory.otherThan(site)));
  }

  private List<String> checkHooks(
      RecoveryPlanSpec plan, RecoveryPlanSpec resolved, ClusterId target) {
    return observed
        .hooks()
        .problems(plan, resolved, target, inventory, resolved.steps().toList()::contains);
  }

  private void recordUntested(RecoveryPlanSpec plan, RecoveryPlanSpec resolved) {
    List<String> omitted =
        plan.steps()
            .filter(step -> resolved.steps().noneMatch(step::equals))
            .map(RecoveryPlanSpec.Step::name)
            .toList();
    if (!omitted.isEmpty()) {
      draft.warn("the test does not include these steps: " + String.join(", ", omitted));
    }
  }

  /** A planned run must not stop the service for an approval that nobody can give. */
  private Optional<String> checkApprovals(RecoveryPlanSpec plan) {
    return plan.steps()
        .filter(_ -> !run.isEmergency() && !run.isUnattended())
        .flatMap(step ->
            Approvals.obstacle(step, observed.requester(), observed.approversVerified()).stream())
        .findFirst();
  }

  private Optional<RecoveryRunStatus> accept(
      RecoveryPlanSpec plan, ClusterId source, ClusterId target) {
    draft.plan =
        new RecoveryRunStatus.Plan(
            observed.plan().map(fact -> fact.meta().generation()).orElse(null),
            digest(plan),
            plan,
            unresolved.isEmpty()
                ? null
                : unresolved.stream()
                    .limit(RecoveryRunStatus.MAX_WARNINGS)
                    .map(Steps::shortened)
                    .toList(),
            chosen);
    unresolved.forEach(
        problem -> draft.warn("the run goes on without a part of its plan: " + problem));
    draft.source = source.name();
    draft.target = target.name();

    boolean forced =
        Boolean.TRUE.equals(run.spec().force())
            || run.listed().stream().anyMatch(group -> Boolean.TRUE.equals(group.force()));
    draft.force = forced ? Force.CONFIRMED : null;
    plan.stepsBeforeStop().forEach(step -> draft.add(step.name(), null));
    for (Stage stage : plan.stages()) {
      stage.stepsBefore().forEach(step -> draft.add(step.name(), stage.name()));
      stage.namedGroups().forEach(group -> draft.add(Steps.nameOf(group), stage.name()));
      stage.stepsAfter().forEach(step -> draft.add(step.name(), stage.name()));
    }
    plan.stepsToVerify().forEach(step -> draft.add(step.name(), null));
    run.with(draft.status())
        .plans()
        .forEach(name -> draft.add(RecoveryRunSpec.stepOfPlan(name), null));
    draft.enter(Phase.CHECKING, "checking the plan");
    return Optional.of(draft.status());
  }

  private Optional<RecoveryRunStatus> refuse(String why) {
    draft.refuse(why);
    return Optional.of(draft.status());
  }

  private static String digest(RecoveryPlanSpec plan) {
    try {
      byte[] json = ResourceJson.write(plan).toString().getBytes(StandardCharsets.UTF_8);
      return "sha256:"
          + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(json));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
