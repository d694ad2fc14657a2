package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Creates the VMs of a world. They run at the primary site, and their disks have a replica at each
 * site. Their resources are not yet synced to the DR site.
 */
record MachineSetup(SiteApi primary, SiteApi dr, DrbdHosts drbd, Replicas replicas) {

  private static final int AT_ONCE = 16;

  void prepareClusters(List<Deployment> deployments) {
    List.of(primary, dr).forEach(site -> prepare(site, deployments));
  }

  static void prepare(SiteApi site, List<Deployment> deployments) {
    for (Deployment deployment : deployments) {
      for (String namespace : deployment.namespaces()) {
        site.ensure(ResourceKind.NAMESPACE, Definitions.namespace(namespace));
      }
    }
    site.ensure(ResourceKind.STORAGE_CLASS, Definitions.replicatedClass());
    site.ensure(ResourceKind.STORAGE_CLASS, Definitions.localClass());
    if (deployments.stream().anyMatch(Deployment::usesDrbdOperator)) {
      site.ensure(ResourceKind.STORAGE_CLASS, Definitions.plainClass());
      site.ensure(ResourceKind.STORAGE_CLASS, Definitions.frontendClass());
    }
  }

  void place(List<Machine> machines) {
    Semaphore turns = new Semaphore(AT_ONCE);
    try (ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> placed = new ArrayList<>();
      for (int i = 0; i < machines.size(); i++) {
        Machine machine = machines.get(i);
        int number = i;
        placed.add(
            tasks.submit(() -> {
              turns.acquire();
              try {
                place(machine, number);
                return null;
              } finally {
                turns.release();
              }
            }));
      }
      for (Future<?> one : placed) {
        one.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof QuickstartFailure failure
          ? failure
          : new QuickstartFailure("cannot create the VMs: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QuickstartFailure("interrupted", e);
    }
  }

  private void place(Machine machine, int number) {
    JsonNode claim =
        primary.ensure(ResourceKind.PERSISTENT_VOLUME_CLAIM, Definitions.claim(machine));
    String volumeName = Definitions.volumeName(claim);
    if (!machine.isPlain()) {
      replicate(machine, number, volumeName);
    }
    if (!machine.isPlain() && drbd instanceof DrbdWorld model) {
      // CDI provisions a boot disk through a temporary PVC, which is in the VM's namespace
      // for an import and in the source's namespace for a clone.
      String uid = claim.at("/metadata/uid").asText();
      boolean imported = number % 2 == 0;
      model
          .linstor()
          .createdFor(
              volumeName,
              imported ? machine.namespace() : "os-images",
              (imported ? "prime-" : "tmp-pvc-") + uid);
    }
    primary.ensure(ResourceKind.PERSISTENT_VOLUME, Definitions.volume(machine, claim));
    if (claim.at("/spec/volumeName").isMissingNode()) {
      ObjectNode bound =
          Definitions.object(
              ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), machine.claim());
      bound.putObject("spec").put("volumeName", volumeName);
      primary.merge(ResourceKind.PERSISTENT_VOLUME_CLAIM, bound);
    }
    ObjectNode vm = Definitions.virtualMachine(machine);
    if (machine.isReplicated()) {
      machine
          .layout()
          .map(DiskLayout::replicas)
          .orElse(replicas)
          .disklessHost(number)
          .ifPresent(node -> Definitions.prefer(vm, node));
    }
    primary.ensure(ResourceKind.VIRTUAL_MACHINE, vm);
  }

  private void replicate(Machine machine, int number, String resource) {
    if (drbd.exists(resource)) {
      return;
    }
    ResourceDefinition definition =
        machine.isReplicated()
            ? machine.layout().orElse(DiskLayout.of(replicas)).define(resource, number)
            : Replicas.defineLocal(resource, number);
    if (definition.diskless().contains(Replicas.THIRD_SITE_NODE)) {
      drbd.addNode("third", Replicas.THIRD_SITE_NODE);
    }
    if (definition.diskless().contains(Replicas.UNREACHABLE_NODE)) {
      drbd.addNode("third", Replicas.UNREACHABLE_NODE);
      drbd.powerOff(List.of(Replicas.UNREACHABLE_NODE));
    }
    drbd.create(definition);
  }
}
