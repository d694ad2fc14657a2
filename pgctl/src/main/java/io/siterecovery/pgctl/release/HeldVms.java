package io.siterecovery.pgctl.release;

import io.siterecovery.common.SiteVms;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.overview.Overview;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The VMs that wait for the start guard at a site where they should run. They are read from the
 * site, because the control plane is usually down when there are any.
 *
 * @param booted the nodes whose boot has not been released
 */
public record HeldVms(Site site, List<Subject> waiting, Set<String> booted) {

  /** Leaves out the sites at which the user cannot read Nodes and Namespaces. */
  public static List<HeldVms> of(Overview overview, @Nullable String namespace) {
    List<Callable<Optional<HeldVms>>> reads =
        overview.replies().stream()
            .filter(reply -> reply.failure().isEmpty() && reply.site().hasWorkloads())
            .<Callable<Optional<HeldVms>>>map(
                reply -> () -> read(overview, reply.site(), namespace))
            .toList();
    return Parallel.run(reads).stream().flatMap(Optional::stream).toList();
  }

  private static Optional<HeldVms> read(Overview overview, Site site, @Nullable String namespace) {
    HeldVms held = new HeldVms(site, new ArrayList<>(), new TreeSet<>());
    Set<Subject> elsewhere =
        overview.groups().stream()
            .filter(
                group -> overview.activeSite(group).filter(active -> active != site).isPresent())
            .flatMap(group -> group.names().stream().map(vm -> Subject.vm(group.namespace(), vm)))
            .collect(Collectors.toSet());
    try {
      for (ClosedGuard guard : ClosedGuard.at(site.api(), namespace)) {
        held.booted.addAll(guard.booted());
        site.api().list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, guard.namespace()).stream()
            .filter(vmi -> !SiteVms.isFinal(vmi) && vmi.at("/status/nodeName").asText().isEmpty())
            .map(vmi -> Subject.vm(guard.namespace(), vmi.at("/metadata/name").asText()))
            .filter(vm -> guard.holds(vm.name()) && !elsewhere.contains(vm))
            .forEach(held.waiting::add);
      }
    } catch (Failure e) {
      return Optional.empty();
    }
    return Optional.of(held).filter(_ -> !held.waiting.isEmpty() || !held.booted.isEmpty());
  }

  public Finding finding() {
    String cause =
        booted.isEmpty()
            ? "Site Recovery has not confirmed that they may run there"
            : "Site Recovery has not released the boot of "
                + UserText.names(List.copyOf(booted), node -> node);
    Subject about = Subject.site(site.name());
    return waiting.isEmpty()
        ? Finding.of(
                Finding.WARNING,
                "VmsHeld",
                about,
                "Protected VMs on %s cannot restart or migrate".formatted(site.name()))
            .withDetails(List.of(cause))
        : Finding.of(
                Finding.CRITICAL,
                "VmsHeld",
                about,
                "%s cannot start on %s: %s"
                    .formatted(
                        UserText.count(waiting.size(), "VM"),
                        site.name(),
                        UserText.names(waiting, Subject::id)))
            .withSubjects(waiting)
            .withDetails(List.of(cause));
  }
}
