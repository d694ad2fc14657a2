package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.guest.TestGuest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The first and the last trial on a user's clusters. Each step skips what already exists, so a run
 * continues with the VMs that an earlier one has kept.
 */
final class Protection {

  private static final Site SITE = Site.PRIMARY;

  private final ClusterTestbed bed;
  private final Trial trial;
  private final Clusters clusters;
  private final Vms vms;

  Protection(ClusterTestbed bed, Trial trial) {
    this.bed = bed;
    this.trial = trial;
    clusters = bed.clusters();
    vms = trial.vms(SITE);
  }

  /** Ends with every VM in a group, and at the primary site. */
  void protect() {
    Function<Layout, JsonNode> kept = bed.groups().at(SITE);
    List<TestVm> fresh =
        bed.file().vms().stream().filter(vm -> kept.apply(vm.layout()).isMissingNode()).toList();
    if (!fresh.isEmpty()) {
      Instant began = Instant.now();
      until(
          "created and writing",
          fresh,
          vm -> create(vm).or(() -> trial.silence(vm.layout(), SITE, began)));
      until("replicated", fresh, this::replicate);
      until("in groups", fresh, this::group);
    }
    new SiteSteps(trial).failBack();
  }

  private Optional<String> create(TestVm vm) {
    TestGuest guest = vm.guest();
    if (clusters.find(SITE, ResourceKind.VIRTUAL_MACHINE, vm.name()).isPresent()) {
      return Optional.empty();
    }
    if (vm.linuxImage().isPresent()) {
      LinuxVm linux = new LinuxVm(bed.session().home(), vm, vm.linuxImage().get());
      ensure(vm, ResourceKind.SECRET, linux.secret());
      ensure(vm, ResourceKind.VIRTUAL_MACHINE, linux.virtualMachine());
      return Optional.of("the VM is new");
    }
    ensure(vm, ResourceKind.PERSISTENT_VOLUME_CLAIM, guest.pvc());
    JsonNode pod = ensure(vm, ResourceKind.POD, guest.fillPod(bed.file().image(), assignsUsers()));
    if (Vms.phase(pod).equals("Failed")) {
      clusters.delete(SITE, ResourceKind.POD, guest.fillPodName());
      JsonNode end = pod.at("/status/containerStatuses/0/state/terminated");
      trial.abandonAt(
          Map.of(
              vm.layout(),
              "cannot fill the disk: "
                  + end.path("message").asText(pod.at("/status/message").asText(end.toString()))));
    }
    if (!Vms.hasEnded(pod)) {
      return Optional.of("the disk is being filled" + vms.lastWarning(vm.layout()));
    }
    List<String> hosts = vm.usesOperator() ? List.of() : replicaHosts(vm, pod);
    if (hosts.isEmpty() && (vm.diskless() || vm.startsOnReplica())) {
      return Optional.of("no node of %s has a replica".formatted(trial.name(SITE)));
    }
    ensure(vm, ResourceKind.VIRTUAL_MACHINE, vm.vm(hosts));
    clusters.delete(SITE, ResourceKind.POD, guest.fillPodName());
    return Optional.of("the VM is new");
  }

  /** OpenShift admits only the users that it has assigned to the namespace. */
  private boolean assignsUsers() {
    return clusters
        .find(SITE, ResourceKind.NAMESPACE, clusters.namespace())
        .filter(found -> found.at("/metadata/annotations").has("openshift.io/sa.scc.uid-range"))
        .isPresent();
  }

  /** Without DRBD's word, LINSTOR is trusted to put a replica where the first pod ran. */
  private List<String> replicaHosts(TestVm vm, JsonNode fillPod) {
    return bed
        .replicas()
        .map(replicas -> bed.replicaNodes(replicas, vm.layout()))
        .orElse(List.of(fillPod.at("/spec/nodeName").asText()))
        .stream()
        .flatMap(node -> clusters.find(SITE, ResourceKind.NODE, node).stream())
        .map(node -> node.at("/metadata/labels").path("kubernetes.io/hostname").asText())
        .toList();
  }

  private Optional<String> replicate(TestVm vm) {
    if (!vm.usesOperator()) {
      return Optional.empty();
    }
    Optional<JsonNode> request = clusters.quorum().find(Removal.request(clusters, vm.name()));
    if (request.isEmpty()) {
      Program.Result result = bed.pgctl().run("protect " + vm.name() + " --no-wait");
      if (result.code() != 0) {
        trial.abandonAt(Map.of(vm.layout(), result.output()));
      }
      return Optional.of("the request is new");
    }
    String phase = Vms.phase(request.get());
    return phase.equals("Protected")
        ? Optional.empty()
        : Optional.of(phase + ": " + request.get().at("/status/message").asText());
  }

  private Optional<String> group(TestVm vm) {
    if (vm.startsOnReplica()) {
      clusters.edit(
          SITE,
          ResourceKind.VIRTUAL_MACHINE,
          vm.name(),
          found -> found.withObject("/spec/template/spec").remove("affinity"));
    }
    ObjectNode group = Groups.manifest(vm.layout());
    group.withObject("/metadata/labels").put(TestVm.LABEL, vm.fingerprint());
    // An automatic failover does not get pgctl's timeouts.
    group
        .withObject("/spec/virtualMachines/0")
        .put("startTimeoutSeconds", bed.file().limit().toSeconds());
    ensure(vm, ResourceKind.PROTECTION_GROUP, group);
    return Optional.empty();
  }

  /** Ends the protection as the manual says. The guests must keep their data and write on. */
  void unprotect() {
    Function<Layout, JsonNode> before = vms.instances();
    Removal removal = new Removal(bed);
    until("unprotected", bed.file().vms(), vm -> removal.unprotect(vm.name()));
    trial.awaitWrites(SITE, _ -> true);
    new NodeSteps(trial).expectNoRestart(before, _ -> !bed.file().vms().getFirst().usesOperator());
  }

  private JsonNode ensure(TestVm vm, ResourceKind kind, JsonNode object) {
    try {
      return clusters
          .find(SITE, kind, Clusters.name(object))
          .orElseGet(() -> clusters.create(SITE, kind, object));
    } catch (Failure e) {
      if (e.isRejection()) {
        trial.abandonAt(Map.of(vm.layout(), e.sentence()));
      }
      throw e;
    }
  }

  private void until(String what, List<TestVm> some, Function<TestVm, Optional<String>> step) {
    trial.until(
        what,
        () -> {
          Map<Layout, String> obstacles = new LinkedHashMap<>();
          some.forEach(vm -> step.apply(vm).ifPresent(why -> obstacles.put(vm.layout(), why)));
          return obstacles;
        });
  }
}
