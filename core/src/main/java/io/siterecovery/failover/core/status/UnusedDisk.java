package io.siterecovery.failover.core.status;

import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A LINSTOR volume that no VM uses, and that takes space because we have restored, retained or
 * synced it. Only its owner knows whether the data is still wanted, so it is never deleted.
 *
 * @param volumes its PersistentVolumes; at least one
 */
public record UnusedDisk(List<Volume> volumes) {

  private static final String RECLAIM =
      "--type merge -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}'";

  /**
   * Kubernetes reclaims only a volume whose PVC is gone, which it tells by the PVC's uid. The test
   * protects a volume that a repeated restore has given to a VM since the command was printed.
   */
  private static final String RELEASE =
      """
      --type json -p '[{"op":"test","path":"/status/phase","value":"Available"},\
      {"op":"add","path":"/spec/claimRef/uid","value":"none"},\
      {"op":"add","path":"/spec/persistentVolumeReclaimPolicy","value":"Delete"}]'\
      """;

  /** What has become of the PVC for which a volume is reserved. */
  public enum Claim {
    EXISTS,
    DELETED,
    NEVER_BOUND
  }

  /**
   * @param isCopy whether it was synced from the other site
   */
  public record Volume(String site, String name, Subject pvc, Claim claim, boolean isCopy) {}

  static Optional<Finding> finding(List<UnusedDisk> all) {
    if (all.isEmpty()) {
      return Optional.empty();
    }
    List<UnusedDisk> sorted =
        all.stream()
            .sorted(
                Comparator.comparing((UnusedDisk disk) -> disk.original().pvc().id())
                    .thenComparing(disk -> disk.original().name()))
            .toList();
    List<Subject> pvcs = sorted.stream().map(disk -> disk.original().pvc()).toList();
    return Optional.of(
        FindingType.UNUSED_DISKS
            .raise(
                null,
                "Space is taken by %s that no VM uses: %s"
                    .formatted(
                        UserText.count(all.size(), "disk"), UserText.names(pvcs, Subject::id)))
            .withSubjects(pvcs)
            .withDetails(
                Stream.concat(
                        Stream.of(
                            "If you no longer need a disk, its commands below delete its data at both sites. Delete any DataVolume of the same name first, or CDI creates the PVC again. The disk's snapshots stay until you delete them"),
                        sorted.stream().map(UnusedDisk::commands))
                    .toList()));
  }

  private Volume original() {
    return volumes.stream().min(Comparator.comparing(Volume::isCopy)).orElseThrow();
  }

  /** The data goes last, so that no site is left with a PVC that has nothing behind it. */
  private String commands() {
    Volume last = original();
    List<String> steps = new ArrayList<>();
    volumes.stream()
        .filter(volume -> !volume.equals(last))
        .forEach(volume ->
            steps.add(
                on(volume, deletePvc(volume), Stream.of("kubectl delete pv " + volume.name()))));
    String reclaim =
        "kubectl patch pv %s %s"
            .formatted(last.name(), last.claim() == Claim.NEVER_BOUND ? RELEASE : RECLAIM);
    steps.add(on(last, Stream.of(reclaim), deletePvc(last)));
    return "To free %s, run %s".formatted(last.pvc().id(), String.join("; then ", steps));
  }

  private static Stream<String> deletePvc(Volume volume) {
    return volume.claim() == Claim.EXISTS
        ? Stream.of(
            "kubectl delete pvc %s -n %s --ignore-not-found"
                .formatted(volume.pvc().name(), volume.pvc().namespace()))
        : Stream.empty();
  }

  private static String on(Volume volume, Stream<String> first, Stream<String> second) {
    return Stream.concat(first, second)
        .collect(Collectors.joining(" && ", "on " + volume.site() + ": ", ""));
  }
}
