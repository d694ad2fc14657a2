package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.KubernetesEvents.InvolvedObject;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.Seals;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.groups.GroupEffects;
import io.siterecovery.failover.groups.MemberRemovalEffects;
import io.siterecovery.failover.groups.MemberRemovalEffects.Writes;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.sandbox.kubernetes.faults.Faults.Match;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes for groups on an API server: fences, and the release of VMs. */
@Tag("failover")
class GroupEffectsIT {

  private static final String NAMESPACE = "default";
  private static final ClusterId CLUSTER = new ClusterId("cluster1");
  private static final GroupId GROUP = new GroupId(NAMESPACE, "web");
  private static final FencingToken FIRST = FencingToken.of("prod", GROUP, 1, 1);
  private static final FencingToken SECOND = FencingToken.of("prod", GROUP, 2, 1);

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final TenantView view = new TenantView(_ -> {});
  private KubernetesApiServer server;
  private KubernetesCluster cluster;
  private GroupEffects effects;
  private MemberRemovalEffects departures;

  @BeforeEach
  void start() throws Exception {
    server =
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options(CLUSTER.name(), dir, 0));
    byte[] kubeconfig =
        server.kubeconfig("admin", "system:masters").getBytes(StandardCharsets.UTF_8);
    cluster =
        KubernetesCluster.of(
            vertx, CLUSTER.name(), KubeconfigReader.read(kubeconfig), Duration.ofSeconds(20), null);
    Tenant tenant = new Tenant("prod", "dr-prod", zone());
    Ports ports =
        new Ports(tenant, "us", cluster, cluster, cluster, new NoWriter(), Clock.systemUTC());
    OwnershipStore ownerships = new OwnershipStore(cluster, tenant.namespace(), view);
    FenceWrites fences = new FenceWrites(ports, view);
    effects = new GroupEffects(ports, view, ownerships, fences, new GroupObjects(ports, view));
    departures = new MemberRemovalEffects(ports, view, ownerships, fences);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
    server.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void changes_during_a_write_are_sent_together_in_the_next() {
    server.faults().add(new Match("create", "configmaps"), late());
    run(() -> Future.all(fence(FIRST, "a"), fence(FIRST, "b"), fence(FIRST, "c")));
    assertThat(tokens()).isEqualTo(Map.of("a", FIRST, "b", FIRST, "c", FIRST));
    assertThat(writes()).containsExactly("create", "patch");
  }

  @Test
  void an_update_for_vms_whose_fence_has_changed_meanwhile_is_dropped() {
    server.faults().add(new Match("create", "configmaps"), late());
    run(() -> Future.all(fence(SECOND, "a"), fence(FIRST, "a"), fence(FIRST, "b")));
    assertThat(tokens()).isEqualTo(Map.of("a", SECOND, "b", FIRST));
  }

  @Test
  void a_vm_is_unfenced_only_with_the_observed_fencing_token() {
    run(() -> fence(FIRST, "a", "b"));
    FenceFact observed = fence().orElseThrow();
    run(() -> unfence(observed, "a"));
    assertThat(tokens()).isEqualTo(Map.of("b", FIRST));
    run(() -> fence(SECOND, "b"));
    run(() -> unfence(observed, "b"));
    assertThat(tokens()).isEqualTo(Map.of("b", SECOND));
  }

  @Test
  void a_concurrent_change_by_another_writer_is_not_overwritten() {
    run(() -> fence(FIRST, "a"));
    run(() ->
        cluster.patch(
            ResourceKind.CONFIG_MAP,
            NAMESPACE,
            ApiGroups.FENCE,
            JsonPatch.create().add("/data/a", SECOND.toString())));
    FenceFact stale = fence().orElseThrow();
    assertThat(reason(() -> unfence(stale, "a"))).isEqualTo(Reason.CONFLICT);
    assertThat(reason(() -> fence(FIRST, "b"))).isEqualTo(Reason.CONFLICT);
    assertThat(tokens()).isEqualTo(Map.of("a", SECOND));
  }

  @Test
  void a_failed_write_is_reported_to_its_callers_and_the_next_one_is_sent() {
    run(() -> fence(FIRST, "a"));
    server.faults().add(new Match("patch", "configmaps"), new Fault.Refusal(500), 1);
    boolean failed =
        run(() -> {
          Future<?> failing = fence(FIRST, "b");
          Future<?> waiting = fence(FIRST, "c");
          return failing
              .transform(r -> Future.succeededFuture(r.failed()))
              .compose(f -> waiting.map(f));
        });
    assertThat(failed).isTrue();
    assertThat(tokens()).isEqualTo(Map.of("a", FIRST, "c", FIRST));
  }

  @Test
  void removing_a_deleted_fence_is_not_found_and_creates_none() {
    run(() -> fence(FIRST, "a"));
    FenceFact observed = fence().orElseThrow();
    run(() -> cluster.delete(ResourceKind.CONFIG_MAP, NAMESPACE, ApiGroups.FENCE, null));
    assertThat(reason(() -> unfence(observed, "a"))).isEqualTo(Reason.NOT_FOUND);
    assertThat(fence()).isEmpty();
  }

  private static Fault late() {
    return new Fault.Latency(Duration.ofMillis(200));
  }

  private Future<?> fence(FencingToken token, String... vms) {
    return effects.execute(GROUP, new GroupEffect.Fence(CLUSTER, fence(), Set.of(vms), token));
  }

  private Future<?> unfence(FenceFact observed, String... vms) {
    return effects.execute(GROUP, new GroupEffect.Unfence(CLUSTER, observed, Set.of(vms)));
  }

  /** The fence in the view. */
  private Optional<FenceFact> fence() {
    return view.get(
        FenceFact.class, CLUSTER.name(), ResourceKind.CONFIG_MAP, NAMESPACE, ApiGroups.FENCE);
  }

  private Map<String, FencingToken> tokens() {
    GenericKubernetesResource fence =
        run(() -> cluster.get(ResourceKind.CONFIG_MAP, NAMESPACE, ApiGroups.FENCE)).orElseThrow();
    Map<?, ?> data =
        (Map<?, ?>) Objects.requireNonNull(fence.getAdditionalProperties().get("data"));
    return data.entrySet().stream()
        .collect(
            Collectors.toMap(
                e -> e.getKey().toString(),
                e -> FencingToken.parse(e.getValue().toString()).orElseThrow()));
  }

  private List<String> writes() {
    return server.history().stream()
        .filter(e -> e.name().equals(ApiGroups.FENCE))
        .map(KubernetesApiServer.HistoryEntry::verb)
        .toList();
  }

  private Reason reason(Supplier<Future<?>> call) {
    CompletionException failure =
        catchThrowableOfType(CompletionException.class, () -> run(call::get));
    return assertThat(failure)
        .cause()
        .asInstanceOf(InstanceOfAssertFactories.type(KubernetesFailure.class))
        .actual()
        .reason();
  }

  @Test
  void a_copy_goes_only_where_its_data_is_retained() {
    // One cluster plays both sites, so this VM is its own original.
    MemberRemoval.Step.Delete step =
        new MemberRemoval.Step.Delete(CLUSTER, vm(), List.of(claim(), volume("Delete")));
    assertThatThrownBy(() -> run(prepare(step)::send)).hasMessageContaining("not Retain");
    assertThat(stands(ResourceKind.PERSISTENT_VOLUME_CLAIM, NAMESPACE, "disk")).isTrue();
    run(() ->
        cluster.patch(
            ResourceKind.PERSISTENT_VOLUME,
            "",
            "pv",
            JsonPatch.create().add("/spec/persistentVolumeReclaimPolicy", "Retain")));
    run(prepare(step)::send);
    assertThat(stands(ResourceKind.PERSISTENT_VOLUME_CLAIM, NAMESPACE, "disk")).isFalse();
    assertThat(stands(ResourceKind.PERSISTENT_VOLUME, "", "pv")).isFalse();
  }

  @Test
  void a_late_deletion_spares_the_copies_that_were_sealed_again() {
    List<MemberRemoval.ManagedObject> disk = List.of(claim(), volume("Retain"));
    MemberRemoval.ManagedObject vm = vm();
    Writes late = prepare(new MemberRemoval.Step.Delete(CLUSTER, vm, disk));
    disk.forEach(this::sync);
    sync(vm);

    assertThat(reason(late::send)).isEqualTo(Reason.CONFLICT);
    assertThat(disk).allMatch(copy -> stands(copy.kind(), copy.namespace(), copy.name()));
    assertThat(stands(vm.kind(), vm.namespace(), vm.name())).isTrue();
  }

  @Test
  void and_spares_the_vm_if_its_disks_were_deleted_before_it_rejoined() {
    MemberRemoval.ManagedObject vm = vm();
    Writes late = prepare(new MemberRemoval.Step.Delete(CLUSTER, vm, List.of(claim())));
    sync(vm);

    assertThat(reason(late::send)).isEqualTo(Reason.CONFLICT);
    assertThat(stands(vm.kind(), vm.namespace(), vm.name())).isTrue();
  }

  private Writes prepare(MemberRemoval.Step step) {
    return run(() -> departures.prepare(GROUP, step, Set.of()));
  }

  /** Writes the seal that a copy lacks, as resource sync does for the copies of a member. */
  private void sync(MemberRemoval.ManagedObject copy) {
    InvolvedObject object =
        new InvolvedObject(copy.kind(), copy.namespace(), copy.name(), copy.uid());
    GenericKubernetesResource stored =
        run(() -> cluster.get(copy.kind(), copy.namespace(), copy.name())).orElseThrow();
    Provenance.of(KubernetesJson.tree(stored), MissingNode.getInstance())
        .missingSeal(copy.uid(), true)
        .ifPresent(seal -> run(() -> Seals.write(cluster, object, seal)));
  }

  private MemberRemoval.ManagedObject vm() {
    made(
        ResourceKind.CUSTOM_RESOURCE_DEFINITION,
        "",
        "virtualmachines.kubevirt.io",
        Map.of(
            "group",
            "kubevirt.io",
            "scope",
            "Namespaced",
            "names",
            Map.of("kind", "VirtualMachine", "plural", "virtualmachines"),
            "versions",
            List.of(
                Map.of(
                    "name",
                    "v1",
                    "served",
                    true,
                    "storage",
                    true,
                    "schema",
                    Map.of(
                        "openAPIV3Schema",
                        Map.of("type", "object", "x-kubernetes-preserve-unknown-fields", true))))));
    return made(ResourceKind.VIRTUAL_MACHINE, NAMESPACE, "left", Map.of());
  }

  private MemberRemoval.ManagedObject claim() {
    return made(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        NAMESPACE,
        "disk",
        Map.of(
            "accessModes",
            List.of("ReadWriteMany"),
            "storageClassName",
            "linstor",
            "resources",
            Map.of("requests", Map.of("storage", "1Gi"))));
  }

  private MemberRemoval.ManagedObject volume(String policy) {
    return made(
        ResourceKind.PERSISTENT_VOLUME,
        "",
        "pv",
        Map.of(
            "accessModes",
            List.of("ReadWriteMany"),
            "capacity",
            Map.of("storage", "1Gi"),
            "persistentVolumeReclaimPolicy",
            policy,
            "csi",
            Map.of("driver", "linstor.csi.linbit.com", "volumeHandle", "r")));
  }

  private MemberRemoval.ManagedObject made(
      ResourceKind kind, String namespace, String name, Map<String, Object> spec) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setApiVersion(kind.apiVersion());
    object.setKind(kind.kind());
    object.setMetadata(
        new ObjectMetaBuilder()
            .withName(name)
            .withNamespace(namespace.isEmpty() ? null : namespace)
            .addToAnnotations(ApiGroups.COPY_OF, "original")
            .build());
    object.setAdditionalProperty("spec", spec);
    String uid = run(() -> cluster.create(kind, object)).getMetadata().getUid();
    run(() -> Seals.write(cluster, new InvolvedObject(kind, namespace, name, uid), uid));
    return new MemberRemoval.ManagedObject(kind, namespace, name, uid);
  }

  /** The controller that removes the protection finalizer is not simulated. */
  private boolean stands(ResourceKind kind, String namespace, String name) {
    return run(() -> cluster.get(kind, namespace, name))
        .filter(found -> found.getMetadata().getDeletionTimestamp() == null)
        .isPresent();
  }

  /** Runs a call on the context of views and adapters. */
  private <T> T run(Supplier<? extends Future<T>> call) {
    Promise<T> done = Promise.promise();
    context.runOnContext(_ -> call.get().onComplete(done));
    return done.future()
        .toCompletionStage()
        .toCompletableFuture()
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  private static ProtectionZoneSpec zone() {
    return new ProtectionZoneSpec(
        new ProtectionZoneSpec.Site(CLUSTER.name(), null, null),
        new ProtectionZoneSpec.Site("cluster2", null, null),
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  private static final class NoWriter implements EventWriter {
    @Override
    public Future<Long> publish(
        String topic, String key, @Nullable Record data, EventHeaders headers) {
      throw new UnsupportedOperationException(topic);
    }

    @Override
    public Future<Long> endOffset(String topic) {
      throw new UnsupportedOperationException(topic);
    }
  }
}
