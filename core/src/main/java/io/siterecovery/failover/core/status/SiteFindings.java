package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.firstLine;
import static io.siterecovery.failover.core.status.FindingLists.items;
import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.model.Availability;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.model.ZoneConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The findings about the two sites, and the recovery from a lost one. */
record SiteFindings(DeploymentState state, Optional<Finding> returning) {

  /** Time to get a new credential through a change process. The alert uses the same. */
  private static final Duration EXPIRY_NOTICE = Duration.ofDays(14);

  List<Finding> all() {
    List<Finding> found = new ArrayList<>();
    for (String site : state.sites()) {
      credential(site)
          .or(() -> returning.filter(one -> Subject.site(site).equals(one.about())))
          .or(() -> health(site))
          .ifPresent(found::add);
      expiry(site).filter(_ -> credential(site).isEmpty()).ifPresent(found::add);
    }
    // This has no action, because most sites return and a replacement cannot be undone.
    state
        .lostSite()
        .ifPresent(site ->
            found.add(
                FindingType.LOST_FOR_GOOD.raise(
                    Subject.site(site),
                    "If %s will never return, %sreplace the site. See: pgctl explain \"replace a site\""
                        .formatted(
                            site,
                            stranded(site).isEmpty() ? "" : "recover its VMs first, then "))));
    List<SiteStatus> warned =
        items(state.zone().sites()).filter(site -> site.warnings() != null).toList();
    if (!warned.isEmpty()) {
      found.add(
          FindingType.SITE_WARNING
              .raise(null, "Check the warnings about " + names(warned, SiteStatus::name))
              .withSubjects(warned.stream().map(site -> Subject.site(site.name())).toList())
              .withDetails(
                  warned.stream().flatMap(site -> items(site.warnings())).distinct().toList()));
    }
    return found;
  }

  private Optional<Finding> credential(String site) {
    int index = state.sites().indexOf(site);
    return items(state.zone().conditions())
        .filter(one -> one.type().equals(ZoneConditions.CREDENTIALS.get(index)))
        .findFirst()
        .map(rejected ->
            FindingType.CREDENTIAL_REJECTED
                .raise(Subject.site(site), site + " rejects the credential of the control plane")
                .withDetails(firstLine(rejected.message()))
                .withAction(replaceCredential(site)));
  }

  private Optional<Finding> expiry(String site) {
    return Optional.ofNullable(state.credentialExpiry().get(site))
        .filter(at -> at.isBefore(state.now().plus(EXPIRY_NOTICE)))
        .map(at ->
            FindingType.CREDENTIAL_EXPIRES
                .raise(
                    Subject.site(site),
                    "The control plane's credential for %s expires at %s".formatted(site, at))
                .withDetails(List.of("From then on, no group can fail over to that site"))
                .withAction(replaceCredential(site)));
  }

  private Action replaceCredential(String site) {
    return Action.named(
        Action.REPLACE_CREDENTIAL, state.sites().getFirst().equals(site) ? "primary" : "dr");
  }

  private Optional<Finding> health(String name) {
    SiteStatus site = state.site(name).orElse(null);
    Subject subject = Subject.site(name);
    if (site == null) {
      return Optional.of(FindingType.CHECKING.raise(subject, "Checking " + name));
    }
    SiteHealth health = SiteHealth.parse(site.verdict());
    if (health == SiteHealth.HEALTHY || state.areAgentsRestarting()) {
      return Optional.empty();
    }
    List<String> checks = List.of(items(site.witnesses()).collect(Collectors.joining("; ")));
    if (Boolean.TRUE.equals(site.checking())) {
      return Optional.of(
          FindingType.CHECKING
              .raise(subject, name + " has stopped answering. Checking whether it is down")
              .withDetails(checks));
    }
    if (health == SiteHealth.AGENTS_DOWN && isBeingInstalled(site)) {
      return Optional.of(
          FindingType.CHECKING
              .raise(subject, "Waiting for the first report of the node agents on " + name)
              .withDetails(
                  List.of(
                      "If they have no Kafka credential yet, run: pgctl deployment connect-agents")));
    }
    if (health == SiteHealth.LINK_DOWN) {
      return returning.isPresent() || state.isLinkExplained()
          ? Optional.empty()
          : Optional.of(linkDown().withSince(site.since()));
    }
    String sentence = health.describe(name);
    Finding finding =
        health == SiteHealth.SITE_DOWN
            ? lost(name, checks)
            : FindingType.of(health.value())
                .raise(subject, Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1))
                .withDetails(checks)
                .withAction(Action.of(Action.EXPLAIN));
    return Optional.of(finding.withSince(site.since()));
  }

  /** A deployment becomes Active only after agents at both sites have reported. */
  private boolean isBeingInstalled(SiteStatus site) {
    return "Observing".equals(state.zone().phase())
        && items(site.witnesses()).anyMatch(Diagnosis.NEVER_REPORTED::equals);
  }

  /** It is about neither site, so the reports of both make one finding. */
  private Finding linkDown() {
    boolean allWork =
        state.groups().stream()
            .flatMap(ReportedGroup::vms)
            .allMatch(vm ->
                vm.availability() == Availability.RUNNING
                    || vm.availability() == Availability.STOPPED);
    return FindingType.LINK_DOWN
        .raise(
            null,
            "The replication link is down. "
                + (allWork ? "The VMs keep running, but new" : "New")
                + " writes are not replicated")
        .withSubjects(state.sites().stream().map(Subject::site).toList())
        .withAction(Action.of(Action.EXPLAIN));
  }

  private List<ReportedGroup> stranded(String site) {
    return state.groups().stream().filter(group -> !group.strandedAt(site).isEmpty()).toList();
  }

  /** A lost site that no VM waits for. */
  private Finding survived(String site, List<String> checks) {
    if (!state.complete()) {
      return FindingType.SITE_DOWN
          .raise(Subject.site(site), site + " is down.")
          .withDetails(checks);
    }
    boolean failsBack = state.sites().getFirst().equals(site) && !state.failedOver().isEmpty();
    return FindingType.SITE_DOWN
        .raise(
            Subject.site(site),
            "%s, not replicated, because %s is down"
                .formatted(state.runningAt(state.otherThan(site)), site),
            false)
        .withDetails(
            List.of(
                "No groups need to be recovered from it. When it is repaired, power it on"
                    + (failsBack ? ", and fail back once its replicas have caught up" : "")));
  }

  private Finding lost(String site, List<String> checks) {
    List<ReportedGroup> stranded = stranded(site);
    if (stranded.isEmpty()) {
      return survived(site, checks);
    }
    List<Subject> vms =
        stranded.stream()
            .flatMap(group ->
                group.strandedAt(site).stream()
                    .map(vm -> Subject.vm(group.id().namespace(), vm.name())))
            .toList();
    return FindingType.SITE_DOWN
        .raise(
            Subject.site(site),
            "%s is down. Not recovered: %s in %s: %s"
                .formatted(
                    site, count(vms.size(), "VM"), count(stranded.size(), "group"), ids(stranded)))
        .withSubjects(vms)
        .withDetails(
            Stream.of(checks.stream(), splitBrains(stranded), plans(stranded))
                .flatMap(lines -> lines)
                .toList())
        .withAction(recovery(site, stranded));
  }

  private static Stream<String> splitBrains(List<ReportedGroup> stranded) {
    List<ReportedGroup> split = stranded.stream().filter(ReportedGroup::wasStandAlone).toList();
    return split.isEmpty()
        ? Stream.empty()
        : Stream.of(
            "The replicas of %s were StandAlone, as after a split brain, so a failover would start on stale data. Before you recover them, see: pgctl explain WasStandAlone"
                .formatted(ids(split)));
  }

  private static Stream<String> plans(List<ReportedGroup> stranded) {
    Map<String, List<ReportedGroup>> byPlan = new TreeMap<>();
    for (ReportedGroup group : stranded) {
      Optional.ofNullable(group.status().planStage())
          .ifPresent(
              stage -> byPlan.computeIfAbsent(stage.plan(), _ -> new ArrayList<>()).add(group));
    }
    return byPlan.entrySet().stream()
        .limit(UserText.MAX_NAMED)
        .map(plan -> "Plan %s recovers %s".formatted(plan.getKey(), ids(plan.getValue())));
  }

  /**
   * A run that has committed needs no source, and its own finding gives the next step for its
   * groups.
   */
  private @Nullable Action recovery(String lost, List<ReportedGroup> stranded) {
    Set<String> inRuns =
        state.runs().stream()
            .filter(run ->
                run.status().committedAt() != null
                    && run.status().failure() == null
                    && lost.equals(run.status().sourceCluster()))
            .flatMap(run -> run.pendingGroups().stream())
            .collect(Collectors.toSet());
    List<ReportedGroup> recoverable =
        stranded.stream()
            .filter(group -> !inRuns.contains(group.id().toString()) && !group.wasStandAlone())
            .filter(group -> group.strandedAt(lost).stream().anyMatch(group::canStart))
            .toList();
    String survivor = state.otherThan(lost);
    return recoverable.isEmpty()
        ? null
        : Action.emergencyTo(
            Action.RECOVER_SITE,
            survivor,
            !recoverable.stream().allMatch(ReportedGroup::recoversUnattended));
  }

  private static String ids(List<ReportedGroup> groups) {
    return names(groups, group -> group.id().toString());
  }
}
