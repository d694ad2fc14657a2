package io.siterecovery.simulator.mutant;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.simulator.control.Bugs;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Bugs in the guard that holds protected VMs after a boot. */
final class StartGuardMutants {

  static List<Mutant> all() {
    return List.of(
        releasing(
            "boot-released-unchecked",
            "a boot is released without checking which site owns the VMs",
            _ -> new BootRelease(Set.of(), Set.of())),
        releasing(
            "boot-holds-for-ever",
            "the guard holds the VMs of the active site, too",
            vms -> new BootRelease(vms, Set.of())),
        writing(
            "guard-omits-a-vm",
            "the guard lists only the first VM of a namespace",
            (annotations, deployment) -> {
              String key = StartGuard.vmsKey(deployment);
              String vms = annotations.path(key).asText("");
              annotations.put(key, vms.split(",", 2)[0]);
            }),
        writing(
            "held-vms-not-stored",
            "a boot is released without storing the VMs that are still set to run",
            (annotations, deployment) -> annotations.putNull(StartGuard.heldKey(deployment))),
        withoutKafka(
            "outage-release-holds-nothing",
            "while Kafka is down, a boot is released for VMs that have failed over",
            StartGuard::heldKey),
        withoutKafka(
            "outage-releases-no-boot",
            "while Kafka is down, no boot is released",
            StartGuard::bootsKey),
        new Mutant(
            "guard-checks-one-node",
            "the policy checks only the boot of the node that the VM is bound to",
            () ->
                new Bugs() {
                  @Override
                  public boolean guardsOnlyTargetNode() {
                    return true;
                  }
                }));
  }

  /** Alters the releases of later boots. The first guard of a namespace is left as it is. */
  private static Mutant releasing(
      String name, String what, Function<Set<String>, BootRelease> alter) {
    return Mutant.deciding(name, what, original -> new Releases(original, alter));
  }

  private static Mutant writing(String name, String what, BiConsumer<ObjectNode, String> alter) {
    return Mutant.acting(
        name,
        what,
        ports -> AlteredApi.atSites(ports, api -> new Writes(api, ports.tenant().name(), alter)));
  }

  /** Leaves an annotation out of the guards that are written while Kafka is down. */
  private static Mutant withoutKafka(String name, String what, UnaryOperator<String> key) {
    return new Mutant(
        name,
        what,
        () ->
            new Bugs() {
              @Override
              public Ports outagePorts(Ports ports) {
                return AlteredApi.atSites(
                    ports,
                    api ->
                        new Writes(
                            api,
                            ports.tenant().name(),
                            (annotations, deployment) ->
                                annotations.putNull(key.apply(deployment))));
              }
            });
  }

  private static final class Releases extends AlteredDecisions {
    private final Function<Set<String>, BootRelease> alter;

    Releases(Decisions original, Function<Set<String>, BootRelease> alter) {
      super(original);
      this.alter = alter;
    }

    @Override
    public BootRelease release(
        GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard) {
      BootRelease release = super.release(observed, cluster, vms, isNewGuard);
      return isNewGuard ? release : alter.apply(vms);
    }
  }

  /** Stores an altered guard. */
  private static final class Writes extends AlteredApi {
    private final String deployment;
    private final BiConsumer<ObjectNode, String> alter;

    Writes(KubernetesApi sound, String deployment, BiConsumer<ObjectNode, String> alter) {
      super(sound);
      this.deployment = deployment;
      this.alter = alter;
    }

    @Override
    public Future<GenericKubernetesResource> mergePatch(
        ResourceKind kind, String namespace, String name, ObjectNode patch) {
      ObjectNode altered = patch.deepCopy();
      if (kind.equals(ResourceKind.NAMESPACE)) {
        alter.accept(altered.withObject("/metadata/annotations"), deployment);
      }
      return super.mergePatch(kind, namespace, name, altered);
    }
  }

  private StartGuardMutants() {}
}
