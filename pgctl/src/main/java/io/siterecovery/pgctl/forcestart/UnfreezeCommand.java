package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.FrozenGroups;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl unfreeze}: returns frozen groups to the control plane. */
@Command(
    name = "unfreeze",
    description = {
      "Return Frozen groups to the control plane after force-start or a restore of the quorum cluster.",
      "The site whose VMs have the newest fencing token becomes the active site, and the other site is fenced."
    })
public final class UnfreezeCommand implements Callable<Integer> {

  /**
   * @param name the deployment's name for the site
   */
  private record Step(Adoption adoption, Site site, String name, JsonNode ownership) {
    Group group() {
      return adoption.at().group();
    }
  }

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt.")
  private boolean yes;

  @Option(names = "--accept-loss", description = "Like --yes, even if a site is unreachable.")
  private boolean acceptLoss;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for the control plane (default: 90).")
  private int timeout = 90;

  @Mixin private final Connection clusters;

  public UnfreezeCommand() {
    this(new Connection());
  }

  UnfreezeCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    Site quorum =
        clusters
            .site(Site.Role.QUORUM)
            .orElseThrow(() ->
                Failure.configuration(
                    "unfreeze requires the quorum cluster. Register it with pgctl config add-cluster --role quorum"));
    clusters.useShortTimeout();
    Overview overview = new Overview(ClusterSurvey.of(clusters, clusters.namespace));
    for (ClusterReply reply : overview.replies()) {
      // A site that rejects pgctl's credential is still up, and may have a newer token.
      if (reply
          .failure()
          .filter(why -> reply.site() == quorum || why.kind() != Failure.Kind.UNREACHABLE)
          .isPresent()) {
        throw new Failure(
            Failure.Kind.REFUSED, "nothing was changed: " + reply.failure().get().sentence());
      }
    }
    List<Step> steps = new ArrayList<>();
    boolean complete = true;
    for (Map<Site, GroupAtSite> sites : frozen(overview)) {
      Group group = sites.values().iterator().next().group();
      Optional<Step> step =
          Adoption.of(List.copyOf(sites.values()))
              .flatMap(adoption -> step(adoption, sites, overview, quorum));
      if (step.isEmpty()) {
        terminal.failure(
            group.id()
                + ": cannot determine the active site. Power off one site, or run: pgctl explain Frozen");
        complete = false;
      }
      step.filter(one -> one.adoption().isAheadOf(one.ownership())).ifPresent(steps::add);
    }
    if (steps.isEmpty()) {
      if (complete) {
        reportNoSteps(terminal, overview);
      }
      return complete ? 0 : ExitCodes.FAILED;
    }
    return isConfirmed(steps, overview) && adopt(steps, quorum) && complete ? 0 : ExitCodes.FAILED;
  }

  /** Having nothing to record does not show that nothing is frozen. */
  static void reportNoSteps(Terminal terminal, Overview overview) {
    List<Group> waiting = overview.groups().stream().filter(FrozenGroups::isFrozen).toList();
    List<ClusterReply> unread =
        overview.replies().stream().filter(reply -> reply.failure().isPresent()).toList();
    if (!waiting.isEmpty()) {
      terminal.warning(
          "The active site of %s is already recorded, but the control plane has not confirmed that yet. Run: pgctl status"
              .formatted(UserText.names(waiting, Group::id)));
    } else if (!unread.isEmpty()) {
      terminal.warning(
          "No groups are frozen on the clusters that responded. Not checked: "
              + UserText.names(unread, reply -> reply.site().name()));
    } else {
      terminal.success("No groups are frozen");
    }
  }

  /** Each group that is frozen, or will be once the control plane sees its tokens. */
  private static List<Map<Site, GroupAtSite>> frozen(Overview overview) {
    Map<String, Map<Site, GroupAtSite>> groups = new TreeMap<>();
    for (ClusterReply reply : overview.replies()) {
      if (!reply.groups().isEmpty()) {
        GroupAtSite.read(reply.site().api(), reply.groups())
            .forEach(at ->
                groups
                    .computeIfAbsent(at.group().id(), _ -> new LinkedHashMap<>())
                    .put(reply.site(), at));
      }
    }
    return groups.values().stream()
        .filter(sites ->
            sites.values().stream()
                .anyMatch(at ->
                    FrozenGroups.isFrozen(at.group())
                        || at.group().names().stream().anyMatch(at::isForced)))
        .toList();
  }

  private static Optional<Step> step(
      Adoption adoption, Map<Site, GroupAtSite> sites, Overview overview, Site quorum) {
    Group group = adoption.at().group();
    Site site =
        sites.keySet().stream()
            .filter(one -> one.name().equals(group.cluster()))
            .findFirst()
            .orElseThrow();
    // Users can edit a token, so it must never select another deployment's GroupOwnership.
    return overview
        .zone(group)
        .filter(zone -> zone.deployment().equals(adoption.token().deployment()))
        .map(zone ->
            quorum
                .api()
                .get(
                    ApiServer.path(
                        ResourceKind.GROUP_OWNERSHIP, zone.namespace(), adoption.token().group())))
        .map(ownership -> new Step(adoption, site, overview.nameFor(group, site), ownership));
  }

  private boolean isConfirmed(List<Step> steps, Overview overview) {
    Terminal terminal = clusters.terminal();
    Table table = new Table("GROUP", "ACTIVE SITE", "NOT RECOVERED");
    for (Step step : steps) {
      List<String> left = step.adoption().notRecovered();
      table.row(
          step.group().id(), step.name(), left.isEmpty() ? "-" : UserText.names(left, vm -> vm));
    }
    table.lines().forEach(terminal::println);
    terminal.println("The VMs of these groups will be stopped and fenced at the other site.");
    overview.replies().stream()
        .filter(reply -> reply.failure().isPresent())
        .forEach(reply ->
            terminal.warning(reply.site().name() + " is unreachable. Continue only if it is off."));
    // A site that cannot be read may have a newer token. With force-start, the user has already
    // confirmed that it is off.
    boolean isCertain =
        overview.allReachable()
            || steps.stream()
                .allMatch(
                    step -> step.group().names().stream().anyMatch(step.adoption().at()::isForced));
    boolean approved = acceptLoss || (yes && isCertain);
    if (!approved && !terminal.interactive()) {
      terminal.confirmationRequired(isCertain ? "--yes" : "--accept-loss");
    }
    return approved || terminal.confirm("Unfreeze " + UserText.count(steps.size(), "group") + "?");
  }

  private boolean adopt(List<Step> steps, Site quorum) {
    for (Step step : steps) {
      // The resourceVersion makes this write fail if the GroupOwnership changed since it was
      // read.
      ObjectNode ownership = step.ownership().deepCopy();
      step.adoption().applyTo(ownership, step.name());
      quorum
          .api()
          .replace(
              ApiServer.path(
                  ResourceKind.GROUP_OWNERSHIP,
                  ownership.at("/metadata/namespace").asText(),
                  step.adoption().token().group()),
              ownership);
    }
    List<Boolean> adopted =
        Parallel.run(steps.stream().<Callable<Boolean>>map(step -> () -> isAdopted(step)).toList());
    clusters.terminal().println("  Next:  pgctl status");
    return !adopted.contains(false);
  }

  private boolean isAdopted(Step step) {
    Group group = step.group();
    boolean adopted =
        new ObjectWatch(
                step.site().api(), ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
            .until(
                now -> new Group(group.cluster(), now).epoch() > step.adoption().token().epoch(),
                _ -> {},
                Duration.ofSeconds(timeout))
            .isPresent();
    if (adopted) {
      clusters.terminal().success(group.id() + " is active on " + step.name());
    } else {
      clusters
          .terminal()
          .failure(
              group.id()
                  + " is recorded as active on "
                  + step.name()
                  + ", but the control plane has not confirmed that yet");
    }
    return adopted;
  }
}
