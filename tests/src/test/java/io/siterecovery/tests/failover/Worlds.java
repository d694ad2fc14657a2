package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The worlds that end-to-end tests share, and what a class can require of them. */
final class Worlds {

  static final SharedWorld.Kind<FailoverWorld> QUICKSTART =
      new SharedWorld.Kind<>(
          FailoverWorld.class,
          () -> new FailoverWorld(EmbeddedWorld::start),
          FailoverWorld::assertInvariants);

  static final SharedWorld.Kind<OnboardedWorld> ONBOARDED =
      new SharedWorld.Kind<>(OnboardedWorld.class, () -> new OnboardedWorld(1), _ -> {});

  static SharedWorld<FailoverWorld> quickstart() {
    return new SharedWorld<>(QUICKSTART);
  }

  static SharedWorld<OnboardedWorld> onboarded() {
    return new SharedWorld<>(ONBOARDED);
  }

  /** A world that only the tests of one class share. */
  static SharedWorld<FailoverWorld> ofClass(Supplier<FailoverWorld> start) {
    return new SharedWorld<>(new SharedWorld.Kind<>(FailoverWorld.class, start, _ -> {}))
        .spoiling();
  }

  /** The same, with VMs {@code group-<n>-vm-<k>} that start and stop at once. */
  static SharedWorld<FailoverWorld> ofClass(int groups, int vmsPerGroup) {
    return ofClass(() ->
        new FailoverWorld((folder, home, _, _) ->
            EmbeddedWorld.withGroups(folder, home, Optional.empty(), groups, vmsPerGroup)));
  }

  /** These VMs have not failed over, and are either unprotected or exactly this group. */
  static SharedWorld.Requirement<FailoverWorld> vmsFor(
      String namespace, String group, String... vms) {
    Set<String> wanted = Set.of(vms);
    return in -> {
      for (JsonNode existing : list(in.primary, "pg", namespace)) {
        String name = existing.at("/metadata/name").asText();
        Set<String> members =
            Set.copyOf(existing.at("/spec/virtualMachines").findValuesAsText("name"));
        boolean fits =
            name.equals(group) ? members.equals(wanted) : Collections.disjoint(members, wanted);
        if (!fits) {
          return Optional.of("group %s/%s has the VMs %s".formatted(namespace, name, members));
        }
      }
      return list(in.dr, "vmi", namespace)
          .valueStream()
          .map(vmi -> vmi.at("/metadata/name").asText())
          .filter(wanted::contains)
          .findFirst()
          .map(vm -> "VM %s/%s has failed over".formatted(namespace, vm));
    };
  }

  private static JsonNode list(Kubectl cluster, String kind, String namespace) {
    return ExternalDns.tree(cluster.ok("get", kind, "-n", namespace, "-o", "json")).path("items");
  }

  private Worlds() {}
}
