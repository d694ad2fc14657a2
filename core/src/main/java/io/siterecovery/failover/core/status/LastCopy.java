package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A copy of a VM or a PVC that nothing uses, and whose original has been deleted. */
public record LastCopy(String site, Subject object) {
  /** One finding for each site that has any. */
  static List<Finding> findings(List<LastCopy> all) {
    Map<String, List<Subject>> bySite = new TreeMap<>();
    all.stream()
        .sorted(
            Comparator.comparing((LastCopy copy) -> !isVm(copy.object()))
                .thenComparing(copy -> copy.object().id()))
        .forEach(
            copy -> bySite.computeIfAbsent(copy.site(), _ -> new ArrayList<>()).add(copy.object()));
    return bySite.entrySet().stream().map(site -> finding(site.getKey(), site.getValue())).toList();
  }

  private static Finding finding(String site, List<Subject> copies) {
    Subject first = copies.getFirst();
    String recover =
        isVm(first)
            ? "To recover %s, create it again if its PVCs still exist at the other site. Otherwise, start it on %s and add it to a group: %s"
                .formatted(
                    first.id(),
                    site,
                    Commands.startVm(first.name(), String.valueOf(first.namespace())))
            : "To recover %s, attach it to a VM on %s".formatted(first.id(), site);
    String discard =
        "To discard it, run on %s: kubectl delete %s %s -n %s"
            .formatted(site, isVm(first) ? "vm" : "pvc", first.name(), first.namespace());
    return FindingType.LAST_COPY
        .raise(
            Subject.site(site),
            "Deleted at the other site, and kept on %s as the last copy: %s"
                .formatted(
                    site,
                    UserText.names(copies, copy -> (isVm(copy) ? "VM " : "PVC ") + copy.id())))
        .withSubjects(copies)
        .withDetails(List.of(recover, discard));
  }

  private static boolean isVm(Subject object) {
    return object.kind().equals(ResourceKind.VIRTUAL_MACHINE.kind());
  }
}
