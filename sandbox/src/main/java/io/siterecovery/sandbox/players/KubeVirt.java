package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** KubeVirt's names and states, and functions to read its two kinds. */
final class KubeVirt {

  static final String LAUNCHER_LABEL = "kubevirt.io";
  static final String LAUNCHER = "virt-launcher";
  static final String VM_LABEL = "vm.kubevirt.io/name";

  /** Keeps a deleted VM until its VMI is gone, and a deleted VMI until its guest is off. */
  static final String CONTROLLER_FINALIZER = "kubevirt.io/virtualMachineControllerFinalize";

  /** Keeps a deleted VMI until its pod is gone. */
  static final String POD_FINALIZER = "kubevirt.io/foregroundDeleteVirtualMachine";

  static final String RERUN = "RerunOnFailure";

  static final ResourceDefinitionContext VM = kind("VirtualMachine", "virtualmachines");
  static final ResourceDefinitionContext VMI =
      kind("VirtualMachineInstance", "virtualmachineinstances");
  static final ResourceDefinitionContext SNAPSHOT = namespaced(ResourceKind.VM_SNAPSHOT);
  static final ResourceDefinitionContext MIGRATION =
      kind("VirtualMachineInstanceMigration", "virtualmachineinstancemigrations");

  /** The power state that the spec of a VM requires. */
  enum DesiredState {
    RUN,
    STOP,
    /** Manual: the VM stays as it is. */
    LEAVE
  }

  private KubeVirt() {}

  static String vmPath(String namespace, String name) {
    return "/apis/kubevirt.io/v1/namespaces/%s/virtualmachines/%s".formatted(namespace, name);
  }

  static String vmiPath(String namespace, String name) {
    return "/apis/kubevirt.io/v1/namespaces/%s/virtualmachineinstances/%s"
        .formatted(namespace, name);
  }

  static DesiredState desiredState(GenericKubernetesResource vm) {
    Object running = vm.get("spec", "running");
    if (running != null) {
      return Boolean.TRUE.equals(running) ? DesiredState.RUN : DesiredState.STOP;
    }
    Object strategy = vm.get("spec", "runStrategy");
    return switch (String.valueOf(strategy)) {
      case "Always", "RerunOnFailure", "Once" -> DesiredState.RUN;
      case "Halted" -> DesiredState.STOP;
      default -> hasStartRequest(vm) ? DesiredState.RUN : DesiredState.LEAVE;
    };
  }

  /** The strategy that KubeVirt follows and repeats in the VM's status. */
  static String strategy(GenericKubernetesResource vm) {
    Boolean running = vm.get("spec", "running");
    if (running != null) {
      return running ? "Always" : "Halted";
    }
    return Objects.requireNonNullElse(vm.get("spec", "runStrategy"), "");
  }

  static boolean hasStartRequest(GenericKubernetesResource vm) {
    return StateChangeRequests.of(vm).startsNext();
  }

  /** The part of a merge patch of the spec that sets the field which the VM uses. */
  static Map<String, ?> switched(GenericKubernetesResource vm, boolean on) {
    return vm.get("spec", "running") == null
        ? Map.of("runStrategy", on ? "Always" : "Halted")
        : Map.of("running", on);
  }

  /** Whether the guest of a RerunOnFailure VM has failed, and no restart is requested yet. */
  static boolean needsRerun(GenericKubernetesResource vm, GenericKubernetesResource vmi) {
    return strategy(vm).equals(RERUN)
        && phase(vmi).equals("Failed")
        && !isDeleting(vmi)
        && StateChangeRequests.of(vm).isEmpty();
  }

  /** Whether the VMI of a guest that has ended stays, and nothing follows it. */
  static boolean keepsEnded(GenericKubernetesResource vm) {
    return strategy(vm).equals("Once")
        || (strategy(vm).equals("Manual") && StateChangeRequests.of(vm).isEmpty());
  }

  /** Whether the VM was switched off under the strategy that it has, and did not fail. */
  static boolean isLeftOff(GenericKubernetesResource vm) {
    return strategy(vm).equals(RERUN)
        && RERUN.equals(vm.get("status", "runStrategy"))
        && !hasStartRequest(vm);
  }

  static String phase(GenericKubernetesResource vmi) {
    return Objects.requireNonNullElse(vmi.get("status", "phase"), "");
  }

  static @Nullable String nodeName(GenericKubernetesResource vmi) {
    return vmi.get("status", "nodeName");
  }

  static boolean isFinal(GenericKubernetesResource vmi) {
    return phase(vmi).equals("Succeeded") || phase(vmi).equals("Failed");
  }

  static boolean isRunning(GenericKubernetesResource vmi) {
    return phase(vmi).equals("Running");
  }

  static boolean isReady(GenericKubernetesResource vmi) {
    return has(vmi, "Ready");
  }

  static boolean has(GenericKubernetesResource vmi, String condition) {
    List<Map<String, String>> conditions = vmi.get("status", "conditions");
    return conditions != null
        && conditions.stream()
            .anyMatch(c -> condition.equals(c.get("type")) && "True".equals(c.get("status")));
  }

  static boolean hangs(GenericKubernetesResource vmi) {
    return isMarked(vmi, WorkloadPlayers.HANGS);
  }

  /** Whether its guest has an agent that its conditions do not report yet. */
  static boolean hasNewAgent(GenericKubernetesResource vmi) {
    return isMarked(vmi, WorkloadPlayers.AGENT) && !has(vmi, "AgentConnected");
  }

  private static boolean isMarked(GenericKubernetesResource vmi, String annotation) {
    Map<String, String> annotations = vmi.getMetadata().getAnnotations();
    return annotations != null && annotations.containsKey(annotation);
  }

  static boolean isDeleting(HasMetadata object) {
    return object.getMetadata().getDeletionTimestamp() != null;
  }

  /** The uid of the VM that a VMI belongs to; empty for one that a user made by hand. */
  static Optional<String> ownerVm(GenericKubernetesResource vmi) {
    return vmi.getMetadata().getOwnerReferences().stream()
        .filter(o -> o.getKind().equals("VirtualMachine"))
        .map(OwnerReference::getUid)
        .findFirst();
  }

  /** Names of the PersistentVolumeClaims that the disks of a VMI use, in order. */
  static List<String> pvcs(GenericKubernetesResource vmi) {
    return volumes(vmi).stream().flatMap(v -> claim(v).stream()).distinct().toList();
  }

  /** Whether a disk of the VMI may be one of another VMI, too. */
  static boolean shares(GenericKubernetesResource vmi, String claim) {
    List<Map<String, Object>> disks = vmi.get("spec", "domain", "devices", "disks");
    List<String> shareable =
        (disks == null ? List.<Map<String, Object>>of() : disks)
            .stream()
                .filter(disk -> Boolean.TRUE.equals(disk.get("shareable")))
                .map(disk -> String.valueOf(disk.get("name")))
                .toList();
    return volumes(vmi).stream()
        .filter(volume -> claim(volume).filter(claim::equals).isPresent())
        .allMatch(volume -> shareable.contains(String.valueOf(volume.get("name"))));
  }

  static List<Map<String, Object>> tolerations(GenericKubernetesResource vmi) {
    List<Map<String, Object>> tolerations = vmi.get("spec", "tolerations");
    return tolerations == null ? List.of() : tolerations;
  }

  static Map<String, String> nodeSelector(GenericKubernetesResource vmi) {
    Map<String, String> selector = vmi.get("spec", "nodeSelector");
    return selector == null ? Map.of() : selector;
  }

  private static List<Map<String, Object>> volumes(GenericKubernetesResource vmi) {
    List<Map<String, Object>> volumes = vmi.get("spec", "volumes");
    return volumes == null ? List.of() : volumes;
  }

  private static Optional<String> claim(Map<String, Object> volume) {
    return Stream.of(
            name(volume.get("persistentVolumeClaim"), "claimName"),
            name(volume.get("dataVolume"), "name"))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> name(@Nullable Object source, String key) {
    return source instanceof Map<?, ?> map && map.get(key) instanceof String name
        ? Optional.of(name)
        : Optional.empty();
  }

  private static ResourceDefinitionContext kind(String kind, String plural) {
    return new ResourceDefinitionContext.Builder()
        .withGroup("kubevirt.io")
        .withVersion("v1")
        .withKind(kind)
        .withPlural(plural)
        .withNamespaced(true)
        .build();
  }

  static ResourceDefinitionContext namespaced(ResourceKind kind) {
    return new ResourceDefinitionContext.Builder()
        .withGroup(kind.group())
        .withVersion(kind.version())
        .withKind(kind.kind())
        .withPlural(kind.plural())
        .withNamespaced(true)
        .build();
  }
}
