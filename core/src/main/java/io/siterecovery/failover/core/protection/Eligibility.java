package io.siterecovery.failover.core.protection;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicySpec.ClassMapping;
import io.siterecovery.model.DrbdReplicationPolicySpec.Site;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeSpecBuilder;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a VM can be protected, and reports all errors rather than only the first. */
public final class Eligibility {

  /** A DRBDReplicationPolicy of the deployment. */
  public record Policy(String name, DrbdReplicationPolicySpec spec) {

    /** The policy as it applies to a VM that runs at its DR cluster. */
    Policy reversed() {
      return new Policy(
          name,
          new DrbdReplicationPolicySpec(
              spec.drbdProtocol(),
              spec.storageClassMappings().stream()
                  .map(m -> new ClassMapping(m.drStorageClass(), m.primaryStorageClass()))
                  .toList(),
              spec.drCluster(),
              spec.primaryCluster()));
    }
  }

  /**
   * A PVC at the source.
   *
   * @param state it has the state of a VM's TPM and firmware
   * @param user another VM that uses it as a disk
   */
  public record Pvc(
      String phase,
      @Nullable String storageClass,
      String volumeMode,
      long bytes,
      boolean state,
      Optional<String> user) {

    /** The phase of a PVC that is being deleted, as kubectl shows it. */
    public static final String TERMINATING = "Terminating";
  }

  /**
   * The facts about the VM of a request.
   *
   * @param source the cluster that the request names; empty if the deployment has no such cluster
   * @param target the other cluster
   * @param namespaceIsOurs whether the deployment may change the VM's namespace
   * @param taken why the VM is not free: another request or a group has it
   * @param vm as the API server has it; empty if it does not exist
   * @param claims the VM's PVCs by name; PVCs that do not exist are missing
   * @param targetClasses storage classes of the target; empty if they are not known
   */
  public record Subject(
      ProtectionRequestSpec request,
      Optional<String> source,
      String target,
      boolean namespaceIsOurs,
      Optional<String> taken,
      Optional<JsonNode> vm,
      Map<String, Pvc> claims,
      Set<String> targetClasses) {}

  /** The DRBDVolumes for one PVC, as they are created on each cluster. */
  public record Planned(DrbdVolumeSpec here, DrbdVolumeSpec there) {}

  /**
   * @param volumes by PVC; complete only if there are no faults
   */
  public record Result(List<String> faults, Map<String, Planned> volumes) {

    public Result {
      faults = List.copyOf(faults);
    }
  }

  public static Result of(Subject subject, List<Policy> policies) {
    ProtectionRequestSpec request = subject.request();
    String vm = "VM " + request.vmName();
    if (subject.source().isEmpty()) {
      return refused(
          "sourceCluster %s is not a cluster of this deployment; set it to the cluster that runs %s, as named in the DRBDReplicationPolicy"
              .formatted(UserText.line(request.sourceCluster()), vm));
    }
    String source = subject.source().get();
    if (!subject.namespaceIsOurs()) {
      return refused(
          "namespace %s does not belong to this deployment; add it to spec.namespaces of its"
                  .formatted(request.vmNamespace())
              + " ProtectionZone");
    }
    if (subject.vm().isEmpty()) {
      return refused(
          "%s does not exist in namespace %s on %s; check vmName, vmNamespace and"
                  .formatted(vm, request.vmNamespace(), source)
              + " sourceCluster");
    }
    List<String> faults = new ArrayList<>(subject.taken().stream().toList());
    Optional<Policy> policy = choose(source, subject, policies);
    if (policy.isEmpty()) {
      faults.add(
          policies.isEmpty()
              ? "there is no DRBDReplicationPolicy in this namespace; create one that"
                  + " maps the storage classes of "
                  + vm
              : "no DRBDReplicationPolicy has %s as its primaryCluster or drCluster"
                  .formatted(source));
    }
    policy.ifPresent(p -> faults.addAll(endpoints(p)));
    Map<String, Planned> volumes = new LinkedHashMap<>();
    JsonNode guest = subject.vm().get().at("/spec/template/spec");
    for (JsonNode volume : guest.path("volumes")) {
      String name = DefinitionCopy.claimOf(volume);
      if (!name.isEmpty()) {
        String where = "PVC %s for %s: ".formatted(name, vm);
        device(guest, volume).ifPresent(fault -> faults.add(where + fault));
        Pvc claim = subject.claims().get(name);
        claim(claim, subject).ifPresent(fault -> faults.add(where + fault));
        if (claim != null && policy.isPresent()) {
          mapped(claim, policy.get(), subject)
              .ifPresentOrElse(
                  fault -> faults.add(where + fault),
                  () -> volumes.put(name, plan(name, claim, policy.get(), subject)));
        }
      }
    }
    subject.claims().entrySet().stream()
        .filter(entry -> entry.getValue().state())
        .forEach(entry ->
            faults.add(
                "PVC %s for %s: holds the VM's TPM, EFI or changed block tracking state, which the DRBD Operator cannot replicate; disable persistent TPM and EFI, and changed block tracking"
                    .formatted(entry.getKey(), vm)));
    if (volumes.isEmpty() && faults.isEmpty()) {
      faults.add(vm + " has no disks to protect");
    }
    return new Result(faults, volumes);
  }

  private static Result refused(String fault) {
    return new Result(List.of(fault), Map.of());
  }

  /**
   * If several policies fit, prefers the first one that maps all storage classes. One that is
   * written for this direction comes before one that has to be read in reverse.
   */
  private static Optional<Policy> choose(String source, Subject subject, List<Policy> policies) {
    List<Policy> fitting =
        Stream.concat(policies.stream(), policies.stream().map(Policy::reversed))
            .filter(p -> p.spec().primaryCluster().name().equals(source))
            .toList();
    return fitting.stream()
        .filter(p -> subject.claims().values().stream().allMatch(c -> classThere(c, p).isPresent()))
        .findFirst()
        .or(() -> fitting.stream().findFirst());
  }

  /**
   * Faults of a policy that do not depend on a VM.
   *
   * @param sites names of the deployment's clusters
   */
  public static List<String> faults(Policy policy, List<String> sites) {
    List<String> faults = new ArrayList<>(endpoints(policy));
    Stream.of(policy.spec().primaryCluster(), policy.spec().drCluster())
        .filter(site -> !sites.contains(site.name()))
        .forEach(site ->
            faults.add(
                "%s is not a cluster of this deployment (clusters: %s)"
                    .formatted(UserText.line(site.name()), String.join(" and ", sites))));
    return faults;
  }

  /** Faults of the addresses where DRBD listens. API servers refuse them, too. */
  private static List<String> endpoints(Policy policy) {
    return Stream.of(policy.spec().primaryCluster(), policy.spec().drCluster())
        .filter(site -> !site.hasValidEndpoint())
        .map(site ->
            "replicationEndpoint %s of DRBDReplicationPolicy %s must be <host>:<port> with a port from 7000 to 7999"
                .formatted(
                    UserText.line(String.valueOf(site.replicationEndpoint())), policy.name()))
        .toList();
  }

  /** Why DRBD cannot replicate the disk in the way in which it is attached to the guest. */
  private static Optional<String> device(JsonNode guest, JsonNode volume) {
    boolean plugged =
        volume.at("/persistentVolumeClaim/hotpluggable").asBoolean()
            || volume.at("/dataVolume/hotpluggable").asBoolean();
    if (plugged) {
      return Optional.of(
          "is hot-plugged, which the DRBD Operator does not support; remove it (virtctl"
              + " removevolume), or attach it as a regular disk");
    }
    for (JsonNode disk : guest.at("/domain/devices/disks")) {
      if (disk.path("name").equals(volume.path("name"))) {
        if (disk.has("lun")) {
          return Optional.of(
              "is a LUN, whose SCSI commands DRBD does not replicate; attach it as a" + " disk");
        }
        if (disk.path("shareable").asBoolean()) {
          return Optional.of(
              "is shareable, so other VMs may write to it; give the VM a dedicated disk");
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> claim(@Nullable Pvc claim, Subject subject) {
    if (claim == null) {
      return Optional.of("does not exist in namespace " + subject.request().vmNamespace());
    }
    if (claim.user().isPresent()) {
      return Optional.of(
          "is also used by VM " + claim.user().get() + "; give each VM a dedicated disk");
    }
    if (claim.phase().equals(Pvc.TERMINATING)) {
      return Optional.of("is being deleted; copy it to a new PVC, and give the VM that one");
    }
    return claim.phase().equals("Bound")
        ? Optional.empty()
        : Optional.of("is " + claim.phase() + ", not Bound; start the VM once to bind it");
  }

  private static Optional<String> mapped(Pvc claim, Policy policy, Subject subject) {
    Optional<String> there = classThere(claim, policy);
    if (there.isEmpty()) {
      return Optional.of(
          "storage class %s is not in storageClassMappings of DRBDReplicationPolicy %s; add it as the class on %s"
              .formatted(claim.storageClass(), policy.name(), subject.source().orElseThrow()));
    }
    return subject.targetClasses().isEmpty() || subject.targetClasses().contains(there.get())
        ? Optional.empty()
        : Optional.of(
            "storage class %s, to which DRBDReplicationPolicy %s maps %s, does not exist on %s"
                .formatted(there.get(), policy.name(), claim.storageClass(), subject.target()));
  }

  private static Optional<String> classThere(Pvc claim, Policy policy) {
    return policy.spec().storageClassMappings().stream()
        .filter(m -> m.primaryStorageClass().equals(claim.storageClass()))
        .map(ClassMapping::drStorageClass)
        .findFirst();
  }

  private static Planned plan(String name, Pvc claim, Policy policy, Subject subject) {
    Site here = policy.spec().primaryCluster();
    Site there = policy.spec().drCluster();
    String protocol = Objects.requireNonNullElse(policy.spec().drbdProtocol(), "C");
    return new Planned(
        DrbdVolumeSpecBuilder.builder()
            .sourcePVC(name)
            .sizeBytes(claim.bytes())
            .volumeMode(claim.volumeMode())
            .storageClassName(claim.storageClass())
            .protocol(protocol)
            .role("Primary")
            .peer(peer(subject.target(), there))
            .cutover(false)
            .nodeId(0)
            .build(),
        DrbdVolumeSpecBuilder.builder()
            .sizeBytes(claim.bytes())
            .volumeMode(claim.volumeMode())
            .storageClassName(classThere(claim, policy).orElseThrow())
            .protocol(protocol)
            .role("Secondary")
            .peer(peer(subject.source().orElseThrow(), here))
            .cutover(false)
            .nodeId(1)
            .build());
  }

  /** Without an address in the policy, the peer is set once its operator reports one. */
  private static DrbdVolumeSpec.@Nullable Peer peer(String cluster, Site site) {
    String endpoint = site.replicationEndpoint();
    return endpoint == null ? null : new DrbdVolumeSpec.Peer(cluster, endpoint);
  }

  private Eligibility() {}
}
