package io.siterecovery.pgctl.status;

import io.siterecovery.model.Finding;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.operation.OperatorCommands;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A finding as {@code pgctl status} prints it, with its action as a command. */
record StatusAdvice(Finding finding, Optional<String> deployment, Optional<NextStep> next) {
  static final Comparator<StatusAdvice> BY_SEVERITY =
      Comparator.comparingInt(one -> Finding.SEVERITIES.indexOf(one.finding().severity()));

  /**
   * @param command a complete command line without placeholders, starting with {@code pgctl}. It
   *     must accept {@code --yes --accept-loss}, which scripts append
   * @param confirms the command asks the user to confirm that a site is off
   */
  record NextStep(String label, String command, boolean confirms) {

    NextStep(String label, String command) {
      this(label, command, false);
    }

    /** Nobody can ask a script, so it gets the flag that gives the confirmation. */
    String forScripts() {
      return confirms ? command + " --force" : command;
    }
  }

  /**
   * What pgctl has observed itself, and what the control plane reports; the most severe first.
   *
   * @param namespace leaves out the findings about other namespaces
   */
  static List<StatusAdvice> of(Overview overview, @Nullable String namespace) {
    List<StatusAdvice> own = new ConnectionFindings(overview).all();
    List<StatusAdvice> reported = new ArrayList<>();
    for (Zone zone : overview.zones()) {
      zone.findings().stream()
          .filter(finding ->
              namespace == null || (zone.covers(namespace) && concerns(finding, namespace)))
          .forEach(finding -> reported.add(of(finding, overview, Optional.of(zone))));
    }
    // Without access to the deployment, the findings of its groups are all there is.
    overview.groups().stream()
        .filter(group -> overview.canFailOver() && overview.zone(group).isEmpty())
        .flatMap(group -> group.findings().stream())
        .forEach(finding -> reported.add(of(finding, overview, Optional.empty())));
    Set<String> keys = own.stream().map(one -> one.finding().key()).collect(Collectors.toSet());
    return withEachCommandOnce(
        Stream.concat(
                own.stream(),
                reported.stream()
                    .filter(one -> !keys.contains(one.finding().key()))
                    .sorted(Comparator.comparing(one -> !one.isOutage())))
            .sorted(BY_SEVERITY)
            .toList());
  }

  static StatusAdvice of(Finding finding, Overview overview, Optional<Zone> zone) {
    return new StatusAdvice(
        finding, zone.map(Zone::deployment), new ActionCommands(overview, zone).of(finding));
  }

  private static boolean concerns(Finding finding, String namespace) {
    if (finding.about() != null
        && !finding.about().equals(Finding.Subject.node(finding.about().name()))) {
      return isIn(finding.about(), namespace);
    }
    return finding.count() == 0
        || finding.count() > finding.subjects().size()
        || finding.subjects().stream().anyMatch(subject -> isIn(subject, namespace));
  }

  private static boolean isIn(Finding.Subject subject, String namespace) {
    return subject.namespace() == null || subject.namespace().equals(namespace);
  }

  /**
   * Deployments that share a site are recovered by one command, which asks if any of them needs it.
   */
  private static List<StatusAdvice> withEachCommandOnce(List<StatusAdvice> all) {
    Map<String, NextStep> steps =
        all.stream()
            .flatMap(one -> one.next().stream())
            .collect(
                Collectors.toMap(
                    NextStep::command,
                    step -> step,
                    (one, other) -> other.confirms() ? other : one,
                    HashMap::new));
    List<StatusAdvice> once = new ArrayList<>();
    for (StatusAdvice one : all) {
      once.add(
          new StatusAdvice(
              one.finding(),
              one.deployment(),
              one.next().map(step -> steps.remove(step.command()))));
    }
    return once;
  }

  /** Whether it names VMs that are down, or that are corrupting their disks. */
  boolean isOutage() {
    return finding.severity().equals(Finding.CRITICAL)
        && finding.subjects().stream()
            .anyMatch(subject -> subject.kind().equals(ResourceKind.VIRTUAL_MACHINE.kind()));
  }

  StatusAdvice then(String label, String command) {
    return new StatusAdvice(finding, deployment, Optional.of(new NextStep(label, command)));
  }

  /** The message, the details and any manual commands, one on each line. */
  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(finding.message()));
    lines.addAll(finding.details());
    Optional.ofNullable(finding.action())
        .map(Finding.Action::commands)
        .map(OperatorCommands::new)
        .ifPresent(commands -> {
          lines.add(commands.heading());
          lines.addAll(commands.lines());
        });
    return lines;
  }
}
