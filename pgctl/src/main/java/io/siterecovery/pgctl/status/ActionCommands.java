package io.siterecovery.pgctl.status;

import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.ControlPlaneCheck;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import io.siterecovery.pgctl.status.StatusAdvice.NextStep;
import java.util.Optional;

/** Renders the action of a finding as a command. */
record ActionCommands(Overview overview, Optional<Zone> zone) {

  Optional<NextStep> of(Finding finding) {
    Action action = finding.action();
    if (action == null) {
      return Optional.empty();
    }
    String name = finding.about() == null ? "" : finding.about().name();
    String namespace = finding.about() == null ? "" : finding.about().namespace();
    String group = name + " -n " + namespace;
    String deployment = zone.map(Zone::deployment).orElse("");
    String run = name + (overview.zones().size() > 1 ? " --deployment " + deployment : "");
    return Optional.ofNullable(
        switch (action.type()) {
          case Action.RECOVER_SITE ->
              recovery(
                  cluster(name),
                  cluster(String.valueOf(action.target())),
                  Boolean.TRUE.equals(action.confirm()));
          case Action.FAIL_OVER ->
              Boolean.TRUE.equals(action.emergency())
                  ? new NextStep(
                      "If that cannot be fixed soon, recover on " + action.target(),
                      "pgctl failover %s --to %s --emergency".formatted(group, action.target()))
                  : new NextStep(
                      "Start on " + action.target(),
                      "pgctl failover %s --to %s".formatted(group, action.target()));
          case Action.FAIL_BACK -> new NextStep("Fail back", "pgctl failback --all");
          case Action.REPAIR ->
              new NextStep(
                  "Keep the data on %s and discard the diverged data".formatted(action.target()),
                  "pgctl reprotect " + group + " --discard");
          case Action.APPROVE ->
              new NextStep(
                  "To continue, an approver runs",
                  "pgctl plan approve "
                      + run
                      + (action.name() == null ? "" : " --step " + action.name()));
          case Action.DECIDE -> new NextStep("See the choices", "pgctl plan watch " + run);
          case Action.WATCH_RUN -> new NextStep("Watch progress", "pgctl plan watch " + run);
          case Action.WATCH_FAILOVER ->
              new NextStep(
                  "Watch progress", "pgctl watch %s -n dr-%s".formatted(action.name(), deployment));
          case Action.REPLACE_CREDENTIAL ->
              new NextStep(
                  "Replace the credential",
                  ControlPlaneCheck.replaceCredential(deployment, String.valueOf(action.name())));
          case Action.RUN_COMMANDS ->
              finding.reason().equals(Group.REBUILT) && zone.isPresent()
                  ? new NextStep(
                      "Or, with access to LINSTOR's API",
                      "pgctl deployment rebuild-replicas " + deployment)
                  : null;
          case Action.RECOVER_NODE ->
              new NextStep(
                  "Make sure that %s is off, then recover its VMs".formatted(name),
                  "pgctl node recover " + name,
                  true);
          case Action.REPLACE_NODE ->
              new NextStep(
                  "If it will never return, replace it", "pgctl node replace " + name, true);
          case Action.RESTORE ->
              new NextStep(
                  "If %s cannot wait, make sure that its site is off, then start it from its snapshot"
                      .formatted(action.name()),
                  "pgctl restore %s -n %s --at latest".formatted(action.name(), namespace),
                  true);
          case Action.UNFREEZE ->
              new NextStep("Return them to the control plane", "pgctl unfreeze");
          case Action.EXPLAIN -> new NextStep("What to do", "pgctl explain " + finding.reason());
          default -> null;
        });
  }

  private static NextStep recovery(String lost, String survivor, boolean confirms) {
    return new NextStep(
        confirms
            ? "Make sure that %s is off, then recover on %s".formatted(lost, survivor)
            : "Recover on " + survivor,
        "pgctl failover --all --from " + lost + " --emergency",
        confirms);
  }

  /** pgctl may know a site under another name than its deployment. */
  private String cluster(String site) {
    return overview.replies().stream()
        .map(ClusterReply::site)
        .filter(
            own -> zone.flatMap(one -> overview.nameIn(one, own)).filter(site::equals).isPresent())
        .map(Site::name)
        .findFirst()
        .orElse(site);
  }
}
