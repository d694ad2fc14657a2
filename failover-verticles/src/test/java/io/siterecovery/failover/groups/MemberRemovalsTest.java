package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberRemovalsTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Ownership HELD = Ownership.unclaimed().ownedBy(new ClusterId("east"));

  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);
  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final List<String> patched = new ArrayList<>();
  private final List<String> deleted = new ArrayList<>();
  private List<String> storedMembers = List.of("other");
  private boolean originalExists;
  private Runnable duringPatch = () -> {};
  private final DeploymentServices services =
      SampleServices.of(
          view,
          SampleServices.answering(KubernetesApi.class, this::answer),
          new Decisions.Core(),
          time);

  MemberRemovalsTest() throws Exception {
    for (String site : List.of("east", "west", FactKey.QUORUM)) {
      view.apply(
          FactKey.reachability(site), new ReachabilityFact(true, true, Instant.EPOCH, site, ""));
    }
    resource(
        new FactKey(
            FactKey.QUORUM,
            ResourceKind.GROUP_OWNERSHIP.qualified(),
            "dr-prod",
            GROUP.ownershipName()),
        ResourceJson.write(Ownerships.write(GROUP, HELD)).toString());
    resource(
        new FactKey("east", ResourceKind.PROTECTION_GROUP.qualified(), "shop", "web"),
        "{\"virtualMachines\": [{\"name\": \"other\"}]}");
  }

  @Test
  void a_vm_without_a_copy_stays_fenced_until_the_running_sync_has_ended() {
    fenceTheCopy();
    AtomicBoolean syncing = new AtomicBoolean(true);
    new MemberRemovals(services, _ -> syncing.get()).enqueue(GROUP);
    time.pass(Duration.ofSeconds(5));
    assertThat(patched).isEmpty();

    syncing.set(false);
    time.pass(Duration.ofSeconds(1));
    assertThat(patched).contains(ApiGroups.FENCE);
  }

  /** Its definition does not name the VM any more, so no fact about that VM concerns the group. */
  @Test
  void a_vm_that_left_its_group_is_released_as_soon_as_its_copy_is_gone() {
    machine("east", Map.of(), null);
    machine("west", Map.of(ApiGroups.COPY_OF, "east-uid"), Instant.EPOCH);
    fenceTheCopy();
    MemberRemovals departures = new MemberRemovals(services, _ -> false);
    departures.enqueue(GROUP);
    time.pass(Duration.ofMinutes(1));
    assertThat(patched).as("the copy is still being deleted").isEmpty();

    changes.clear();
    view.apply(vm("west"), null);
    changes.forEach(services.views()::changed);
    departures.changed(
        new ChangeBatch(false, changes, services.views().affected(changes), List.of()));
    time.pass(Duration.ofMillis(1));
    assertThat(patched).containsExactly("old");
  }

  @Test
  void the_copy_of_a_vm_that_left_its_group_is_deleted_after_the_grace_period() {
    startRemoval();
    time.pass(Duration.ofSeconds(9));
    assertThat(deleted).isEmpty();
    time.pass(Duration.ofSeconds(1));
    assertThat(deleted).contains("old");
  }

  @Test
  void but_not_if_the_vm_was_added_again_while_the_view_lagged() {
    startRemoval();
    time.pass(Duration.ofSeconds(9));
    storedMembers = List.of("other", "old");
    time.pass(Duration.ofMinutes(1));
    assertThat(deleted).isEmpty();
  }

  /**
   * Resource sync may have seen the copy while it was still sealed, and then does not change it.
   */
  @Test
  void nor_if_it_was_added_again_while_its_copy_was_being_unsealed() {
    startRemoval();
    duringPatch = () -> storedMembers = List.of("other", "old");
    time.pass(Duration.ofMinutes(1));
    assertThat(patched).containsExactly("old");
    assertThat(deleted).isEmpty();
  }

  private void fenceTheCopy() {
    view.apply(
        new FactKey("west", ResourceKind.CONFIG_MAP.qualified(), "shop", ApiGroups.FENCE),
        new FenceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            Map.of("old", HELD.fencingToken("prod", GROUP).toString())));
  }

  private void startRemoval() {
    fenceTheCopy();
    originalExists = true;
    machine("east", Map.of(), null);
    machine("west", Map.of(ApiGroups.COPY_OF, "east-uid", ApiGroups.SEAL, "west-uid"), null);
    new MemberRemovals(services, _ -> false).enqueue(GROUP);
  }

  private static FactKey vm(String site) {
    return new FactKey(site, ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "old");
  }

  private void machine(String site, Map<String, String> newAnnotations, @Nullable Instant deleted) {
    Map<String, String> annotations = new HashMap<>(newAnnotations);
    annotations.put(ApiGroups.CLAIM, HELD.fencingToken("prod", GROUP).toString());
    view.apply(
        vm(site),
        new VirtualMachineFact(
            new ObjectMeta(site + "-uid", "1", 1, Instant.EPOCH, deleted, annotations),
            null,
            "Halted",
            List.of(),
            List.of(),
            "Stopped",
            null));
  }

  private void resource(FactKey key, String spec) throws Exception {
    view.apply(
        key,
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            new ObjectMapper().readTree(spec),
            new ObjectMapper().readTree("{}")));
  }

  /** A cluster that stores the ownership and accepts changes of VMs. */
  private @Nullable Object answer(String method, Object[] arguments) {
    return switch (method) {
      case "name" -> "east";
      case String m when m.equals("get") && arguments[0].equals(ResourceKind.VIRTUAL_MACHINE) ->
          Future.succeededFuture(Optional.of(object(Map.of())).filter(_ -> originalExists));
      case String m when m.equals("get") && arguments[0].equals(ResourceKind.PROTECTION_GROUP) ->
          Future.succeededFuture(Optional.of(storedGroup()));
      case "deleteUnchanged" -> {
        deleted.add((String) arguments[2]);
        yield Future.succeededFuture();
      }
      case "get" ->
          Future.succeededFuture(
              Optional.of(
                  object(
                      new ObjectMapper().convertValue(Ownerships.write(GROUP, HELD), Map.class))));
      case "mergePatch", "patch" -> {
        patched.add((String) arguments[2]);
        duringPatch.run();
        yield Future.succeededFuture(object(Map.of("runStrategy", "Halted")));
      }
      default -> throw new UnsupportedOperationException(method);
    };
  }

  private GenericKubernetesResource storedGroup() {
    GenericKubernetesResource group =
        object(
            Map.of("virtualMachines", storedMembers.stream().map(n -> Map.of("name", n)).toList()));
    group.getMetadata().setName(GROUP.name());
    group.getMetadata().setResourceVersion(String.valueOf(storedMembers.size()));
    group.getMetadata().setGeneration((long) storedMembers.size());
    return group;
  }

  private static GenericKubernetesResource object(Map<?, ?> spec) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setMetadata(
        new ObjectMetaBuilder()
            .withUid("uid")
            .withName("old")
            .withNamespace("shop")
            .withResourceVersion("1")
            .withGeneration(1L)
            .withCreationTimestamp(Instant.EPOCH.toString())
            .build());
    object.setAdditionalProperty("spec", spec);
    return object;
  }
}
