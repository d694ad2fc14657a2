package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.protection.Eligibility;
import io.siterecovery.failover.core.protection.Eligibility.Policy;
import io.siterecovery.failover.core.protection.Eligibility.Subject;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.PreflightGate;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicySpec.Site;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the facts that decide whether a VM can be protected. */
final class EligibilityFacts {

  private final Ports ports;
  private final Tenant tenant;
  private final TenantView view;
  private final ProtectionObserver observer;

  EligibilityFacts(Ports ports, TenantView view, ProtectionObserver observer) {
    this.observer = observer;
    this.ports = ports;
    this.tenant = ports.tenant();
    this.view = view;
  }

  /** All policies, with the clusters named as in the ProtectionZone. */
  List<Policy> policies() {
    List<Policy> policies = new ArrayList<>();
    for (var policy :
        view.resources(TypedKind.DRBD_REPLICATION_POLICY, FactKey.QUORUM, tenant.namespace())) {
      if (!policy.meta().deleting() && policy.readableSpec().isPresent()) {
        policies.add(new Policy(policy.name(), canonical(policy.spec())));
      }
    }
    return policies;
  }

  private DrbdReplicationPolicySpec canonical(DrbdReplicationPolicySpec spec) {
    return new DrbdReplicationPolicySpec(
        spec.drbdProtocol(),
        spec.storageClassMappings(),
        canonical(spec.primaryCluster()),
        canonical(spec.drCluster()));
  }

  private Site canonical(Site site) {
    return new Site(tenant.siteOf(site.name()).orElse(site.name()), site.replicationEndpoint());
  }

  Eligibility.Result validate(ObservedRequest request, List<ObservedRequest> all) {
    if (request.hasLostItsStatus()) {
      String fault =
          "this request was restored from a backup without its status, so VM %s may already be protected. If its disks are not replicated, create a new ProtectionRequest"
              .formatted(request.spec().vmName());
      return new Eligibility.Result(List.of(fault), Map.of());
    }
    // The other request may have replaced the disks, so further checks would be misleading.
    return all.stream()
        .filter(request::yieldsTo)
        .findFirst()
        .map(other ->
            (other.deleting()
                    ? "ProtectionRequest %s of VM %s is still being deleted; this request continues once it is gone"
                    : "ProtectionRequest %s already protects VM %s; delete one of the two requests")
                .formatted(other.name(), request.spec().vmName()))
        .or(() -> wrongSite(request))
        .or(() -> takenDisk(request, all))
        .map(fault -> new Eligibility.Result(List.of(fault), Map.of()))
        .orElseGet(() -> Eligibility.of(subject(request), policies()));
  }

  /** A VM that has failed over leaves its definition, and outdated disks, at the other site. */
  private Optional<String> wrongSite(ObservedRequest request) {
    String here = observer.here(request);
    String there = observer.there(request);
    return !observer.hasVolumes(request)
            && observer.runs(there, request)
            && !observer.runs(here, request)
        ? Optional.of(
            "VM %s runs on %s, not on %s; delete this request, and create one with sourceCluster: %2$s"
                .formatted(request.spec().vmName(), there, here))
        : Optional.empty();
  }

  /**
   * A DRBDVolume has the name of its PVC, so two VMs of a namespace cannot both have one for it.
   */
  private Optional<String> takenDisk(ObservedRequest request, List<ObservedRequest> all) {
    List<String> claims =
        observer
            .fact(observer.here(request), request)
            .map(VirtualMachineFact::claims)
            .orElse(List.of());
    return all.stream()
        .filter(other -> other.spec().vmNamespace().equals(request.spec().vmNamespace()))
        .filter(other ->
            !other.spec().vmName().equals(request.spec().vmName()) && observer.hasVolumes(other))
        .flatMap(other ->
            ProtectionObserver.disks(other).stream()
                .flatMap(disk ->
                    Stream.concat(Stream.of(disk.volume()), Stream.ofNullable(disk.frontend())))
                .filter(claims::contains)
                .map(claim ->
                    "a PVC named %s is already replicated for VM %s; give VM %s another PVC, or delete ProtectionRequest %s if that VM no longer needs it"
                        .formatted(
                            claim, other.spec().vmName(), request.spec().vmName(), other.name())))
        .findFirst();
  }

  private Subject subject(ObservedRequest request) {
    String namespace = request.spec().vmNamespace();
    Optional<String> source = tenant.siteOf(request.spec().sourceCluster());
    String target = source.filter(tenant.dr()::equals).isPresent() ? tenant.primary() : tenant.dr();
    boolean ours = tenant.ownsNamespace(namespace);
    Optional<JsonNode> vm =
        source
            .filter(_ -> ours)
            .flatMap(s ->
                await(
                    ports
                        .cluster(s)
                        .get(ResourceKind.VIRTUAL_MACHINE, namespace, request.spec().vmName())))
            .map(KubernetesJson::tree);
    Map<String, Eligibility.Pvc> claims = new LinkedHashMap<>();
    if (vm.isPresent()) {
      Set<String> names =
          new TreeSet<>(view.stateDisks(source.orElseThrow(), namespace, request.spec().vmName()));
      vm.get()
          .at("/spec/template/spec/volumes")
          .forEach(volume -> names.add(DefinitionCopy.claimOf(volume)));
      names.remove("");
      for (String name : names) {
        pvc(source.orElseThrow(), request, name).ifPresent(c -> claims.put(name, c));
      }
    }
    return new Subject(
        request.spec(),
        source,
        target,
        ours,
        groupConflict(request, vm),
        vm,
        claims,
        view.list(target, ResourceKind.STORAGE_CLASS, "").keySet());
  }

  private Optional<Eligibility.Pvc> pvc(String cluster, ObservedRequest request, String name) {
    String namespace = request.spec().vmNamespace();
    KubernetesApi api = ports.cluster(cluster);
    return await(api.get(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, name))
        .map(KubernetesJson::tree)
        .map(pvc ->
            new Eligibility.Pvc(
                pvc.path("metadata").has("deletionTimestamp")
                    ? Eligibility.Pvc.TERMINATING
                    : pvc.at("/status/phase").asText("Pending"),
                pvc.at("/spec/storageClassName").asText(null),
                pvc.at("/spec/volumeMode").asText("Filesystem"),
                bytes(pvc),
                view.stateDisks(cluster, namespace, request.spec().vmName()).contains(name),
                otherUser(cluster, request, name)));
  }

  private static long bytes(JsonNode pvc) {
    String size =
        pvc.at("/status/capacity/storage")
            .asText(pvc.at("/spec/resources/requests/storage").asText("1Gi"));
    return Quantity.getAmountInBytes(new Quantity(size)).longValue();
  }

  /** Another VM that writes to the disk. A VM that is off does not count. */
  private Optional<String> otherUser(String cluster, ObservedRequest request, String pvc) {
    String namespace = request.spec().vmNamespace();
    return view.users(cluster, namespace, pvc).stream()
        .filter(vm -> !vm.equals(request.spec().vmName()))
        .filter(vm ->
            view.get(
                    VirtualMachineInstanceFact.class,
                    cluster,
                    ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                    namespace,
                    vm)
                .isPresent())
        .findFirst();
  }

  /** Git applies a deployment and its requests together, so this is no failure of the request. */
  Optional<String> preflightWaits(ObservedRequest request) {
    return PreflightGate.refusal(view, tenant).filter(_ -> !observer.hasVolumes(request));
  }

  /** A VM keeps the fencing token of the group that it has left until its copies are deleted. */
  Optional<String> releaseWaits(ObservedRequest request) {
    return observer
        .fact(observer.here(request), request)
        .map(vm -> vm.meta().annotations().get(ApiGroups.CLAIM))
        .flatMap(FencingToken::parse)
        .filter(token -> hasLeft(request, token))
        .map(token ->
            "waiting for protection group %s to release the VM, for which both sites must be reachable"
                .formatted(token.group()));
  }

  private boolean hasLeft(ObservedRequest request, FencingToken token) {
    return token.deployment().equals(tenant.name()) && observer.group(request).isEmpty();
  }

  private Optional<String> groupConflict(ObservedRequest request, Optional<JsonNode> vm) {
    return vm.map(v -> v.at("/metadata/annotations").path(ApiGroups.CLAIM).asText())
        .flatMap(FencingToken::parse)
        .filter(token -> !hasLeft(request, token))
        .map(token ->
            "VM %s belongs to protection group %s, so its disks cannot be replaced; remove it from the group first"
                .formatted(request.spec().vmName(), token.group()));
  }
}
