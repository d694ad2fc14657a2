package io.siterecovery.pgctl.get;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists the VMs that would not fail over, and why. The reasons come from the groups that list or
 * select them.
 */
public final class UnprotectedLister {
  static final String KIND = "unprotected";

  private record Vm(GroupName id, String cluster, JsonNode object, String reason, String message) {}

  private final Connection clusters;
  private final OutputOptions output;
  private final Terminal terminal;
  private final @Nullable String namespace;
  private final Set<GroupName> members = new HashSet<>();
  private final Map<GroupName, UnprotectedVm> reported = new HashMap<>();

  public UnprotectedLister(Connection clusters, OutputOptions output) {
    this.clusters = clusters;
    this.output = output;
    this.terminal = clusters.terminal();
    this.namespace = output.namespace(clusters);
  }

  /** Fails if a site cannot be read, since its VMs would be missing from the list. */
  public int list(@Nullable String name) {
    if (output.watch) {
      throw new UsageError("--watch is not supported for unprotected VMs");
    }
    Map<Site, List<JsonNode>> vms = new LinkedHashMap<>();
    List<Failure> failures = new ArrayList<>();
    for (Site site : clusters.workloads()) {
      try {
        Groups.list(site, namespace).forEach(group -> read(group, group.namespace()));
        vms.put(site, site.api().list(ResourceKind.VIRTUAL_MACHINE, namespace));
      } catch (Failure e) {
        failures.add(e);
      }
    }
    clusters.site(Site.Role.QUORUM).ifPresent(this::readQuorumGroups);
    Map<GroupName, Vm> found =
        new TreeMap<>(Comparator.comparing(GroupName::namespace).thenComparing(GroupName::name));
    vms.forEach((site, objects) ->
        objects.stream()
            .flatMap(object -> unprotected(site, object).stream())
            .filter(vm -> name == null || vm.id().name().equals(name))
            .forEach(vm -> found.merge(vm.id(), vm, UnprotectedLister::merged)));
    if (output.format.raw()) {
      terminal.document(output.format.of(found.values().stream().map(Vm::object).toList(), false));
    } else if (!found.isEmpty()) {
      table(found.values()).lines().forEach(terminal::println);
    } else if (failures.isEmpty()) {
      terminal.println(
          "No unprotected VMs found"
              + (namespace == null
                  ? "."
                  : " in namespace %s. Use -A to list all namespaces.".formatted(namespace)));
    }
    failures.forEach(
        failure -> terminal.error("pgctl: the list is incomplete: " + failure.sentence()));
    return failures.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  /** A VM that both sites have is listed where it runs. An exemption at either site counts. */
  private static Vm merged(Vm one, Vm other) {
    boolean runsAtOther =
        !GroupAtSite.hasGuest(one.object()) && !GroupAtSite.isHalted(other.object());
    Vm where = runsAtOther ? other : one;
    Vm why = other.reason().equals(UnprotectedVm.EXEMPT) ? other : one;
    return new Vm(one.id(), where.cluster(), where.object(), why.reason(), why.message());
  }

  private void read(Group group, String ofVms) {
    group.names().forEach(vm -> members.add(new GroupName(ofVms, vm)));
    for (UnprotectedVm vm : orEmpty(group.status().unprotected())) {
      reported.put(
          new GroupName(ofVms, vm.name()),
          new UnprotectedVm(
              vm.name(), vm.reason(), "group %s: %s".formatted(group.name(), vm.message())));
    }
  }

  /**
   * A group in {@code dr-<d>} has no copy at the sites until it has a member that can be protected.
   */
  private void readQuorumGroups(Site quorum) {
    try {
      Groups.list(quorum, null).stream()
          .filter(group -> group.activeSite() == null)
          .forEach(group ->
              read(
                  group,
                  group.resource().path("spec").findPath("namespace").asText(group.namespace())));
    } catch (Failure e) {
      // The VMs of such groups are still listed, with the reason NoGroup.
    }
  }

  private Optional<Vm> unprotected(Site site, JsonNode vm) {
    JsonNode meta = vm.path("metadata");
    GroupName id = new GroupName(meta.path("namespace").asText(), meta.path("name").asText());
    boolean isStandbyCopy =
        meta.path("annotations").has(ApiGroups.COPY_OF) && GroupAtSite.isHalted(vm);
    if (isStandbyCopy
        || meta.path("labels").has(ApiGroups.TEST_LABEL)
        || (members.contains(id) && !reported.containsKey(id))) {
      return Optional.empty();
    }
    JsonNode exemption = meta.path("annotations").path(ApiGroups.UNPROTECTED_BECAUSE);
    UnprotectedVm why =
        exemption.isTextual()
            ? new UnprotectedVm(id.name(), UnprotectedVm.EXEMPT, exemption.asText())
            : reported.getOrDefault(
                id,
                new UnprotectedVm(
                    id.name(), UnprotectedVm.NO_GROUP, "no group lists or selects it"));
    return Optional.of(new Vm(id, site.name(), vm, why.reason(), why.message()));
  }

  private static Table table(Collection<Vm> vms) {
    Table table = new Table("NAMESPACE", "NAME", "CLUSTER", "REASON", "MESSAGE");
    vms.forEach(vm ->
        table.row(vm.id().namespace(), vm.id().name(), vm.cluster(), vm.reason(), vm.message()));
    return table;
  }
}
