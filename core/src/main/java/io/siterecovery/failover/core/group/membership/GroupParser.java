package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.Member;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.VmSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses a ProtectionGroup, and checks that its members can be determined.
 *
 * @param quorumNamespace the deployment's {@code dr-<d>}
 * @param ownsNamespace whether a namespace of the workload clusters belongs to the deployment
 */
public record GroupParser(String quorumNamespace, Predicate<String> ownsNamespace) {

  /**
   * @param object empty if it cannot be read
   * @param fault the validation errors, each with its field path; empty if the spec is valid
   */
  public record ParsedGroup(Optional<Copy> object, Optional<String> fault) {

    /** The namespace of a group that is defined in {@code dr-<d>}, which is that of its VMs. */
    public Optional<String> memberNamespace() {
      List<Member> members = object.map(o -> o.spec().virtualMachines()).orElse(List.of());
      return members.stream()
          .findFirst()
          .map(Member::namespace)
          .filter(first -> members.stream().allMatch(m -> first.equals(m.namespace())));
    }
  }

  /**
   * @param own namespace of the object on a workload cluster; null in {@code dr-<d>}
   */
  public ParsedGroup parse(CustomResourceFact fact, @Nullable String own) {
    try {
      ProtectionGroupSpec spec = ResourceJson.read("spec", fact.spec(), ProtectionGroupSpec.class);
      return new ParsedGroup(
          status(fact).map(status -> new Copy(fact.meta(), spec, status)), fault(spec, own));
    } catch (MalformedResource malformed) {
      return new ParsedGroup(Optional.empty(), Optional.of(String.valueOf(malformed.getMessage())));
    }
  }

  private static Optional<ProtectionGroupStatus> status(CustomResourceFact fact) {
    try {
      return Optional.of(ResourceJson.read("status", fact.status(), ProtectionGroupStatus.class));
    } catch (MalformedResource _) {
      return Optional.empty();
    }
  }

  private Optional<String> fault(ProtectionGroupSpec spec, @Nullable String own) {
    List<String> faults = new ArrayList<>();
    List<Member> members = spec.virtualMachines();
    VmSelector selector = spec.selector();
    String selected = selector == null ? null : selector.namespace();
    if (members.isEmpty() && selector == null) {
      faults.add("spec.virtualMachines: must list at least one VM");
    } else if (members.isEmpty()) {
      faults.add(
          own == null && selected == null
              ? "spec.selector.namespace: is required for a group defined in " + quorumNamespace
              : "spec.selector: no VM has joined the group yet");
    }
    if (selected != null && (own != null ? !selected.equals(own) : !ownsNamespace.test(selected))) {
      faults.add(
          "spec.selector.namespace: "
              + selected
              + (own != null
                  ? " is not the namespace of the group"
                  : " does not belong to this deployment"));
    }
    String first = own == null ? selected : own;
    for (int i = 0; i < members.size(); i++) {
      String path = "spec.virtualMachines[" + i + "].namespace: ";
      String namespace = members.get(i).namespace();
      if (namespace == null && own == null) {
        faults.add(path + "is required for a group defined in " + quorumNamespace);
      } else if (namespace != null && first != null && !namespace.equals(first)) {
        faults.add(path + "is " + namespace + ", but all VMs of the group must be in " + first);
      } else if (namespace != null && !ownsNamespace.test(namespace)) {
        faults.add(path + namespace + " does not belong to this deployment");
      }
      first = first == null ? namespace : first;
    }
    return faults.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", faults));
  }
}
