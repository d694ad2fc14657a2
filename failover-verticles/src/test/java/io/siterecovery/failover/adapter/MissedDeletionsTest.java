package io.siterecovery.failover.adapter;

import static io.siterecovery.model.ResourceKind.FAILOVER;
import static io.siterecovery.model.ResourceKind.GROUP_OWNERSHIP;
import static io.siterecovery.model.ResourceKind.PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.TEST_FAILOVER;
import static io.siterecovery.model.ResourceKind.VIRTUAL_MACHINE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.groups.MemberRemovalEffects;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.status.ZoneEffects;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The view has an object that no longer exists. A call that does not find it removes it from the
 * view, because the call would otherwise be repeated for ever.
 */
class MissedDeletionsTest {

  private static final ObjectNode NOTHING = JsonNodeFactory.instance.objectNode();
  private static final ClusterId WEST = new ClusterId("west");
  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  private static final FactKey COPY =
      new FactKey("west", VIRTUAL_MACHINE.qualified(), "shop", "db");
  private static final CustomResourceFact RESOURCE =
      new CustomResourceFact(META, List.of(), NOTHING, NOTHING);

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster quorum = new InMemoryCluster(FactKey.QUORUM);
  private final InMemoryCluster east = new InMemoryCluster("east");
  private final Ports ports =
      new Ports(
          SampleTenant.between("east", "west"),
          "us",
          quorum,
          east,
          new InMemoryCluster("west"),
          SampleServices.answering(EventWriter.class, (_, _) -> null),
          new ManualTime(Instant.EPOCH));
  private final String home = ports.tenant().namespace();
  private final GroupObjects groups = new GroupObjects(ports, view);
  private final MemberRemovalEffects departures =
      new MemberRemovalEffects(
          ports, view, new OwnershipStore(quorum, home, view), new FenceWrites(ports, view));

  @Test
  void a_change_of_a_group() {
    var spec = new ProtectionGroupSpec(List.of(), "running", null, null, null, null);
    var status = ProtectionGroupStatusBuilder.builder().build();
    forgets(
        new FactKey("west", PROTECTION_GROUP.qualified(), "shop", "web"),
        RESOURCE,
        () -> groups.setDesiredState(WEST, GROUP, new Copy(META, spec, status), false));
  }

  @Test
  void the_deletion_of_a_copy_of_a_group() {
    forgets(
        new FactKey("west", PROTECTION_GROUP.qualified(), "shop", "web"),
        RESOURCE,
        () -> groups.deleteCopy(GROUP, new GroupEffect.DeleteCopy(WEST, "u", "1")));
  }

  @Test
  void the_removal_of_a_fencing_token_from_a_vm() {
    var vm = new VirtualMachineFact(META, null, "Always", List.of(), List.of(), null, null);
    forgets(
        new FactKey("west", VIRTUAL_MACHINE.qualified(), "shop", "db"),
        vm,
        () -> execute(new MemberRemoval.Step.RemoveToken(WEST, "db", vm, List.of())));
  }

  @Test
  void the_deletion_of_a_copied_object() {
    east.create(
        VIRTUAL_MACHINE, ResponseFacts.object(VIRTUAL_MACHINE, "shop", "db", Map.of(), Map.of()));
    forgets(COPY, RESOURCE, this::deleteCopy);
  }

  @Test
  void but_a_copy_stays_if_its_original_has_been_deleted_since_the_decision() {
    view.apply(COPY, RESOURCE);
    assertThat(deleteCopy().cause()).hasMessageContaining("has just been deleted");
    assertThat(view.get(COPY)).contains(RESOURCE);
  }

  private Future<?> deleteCopy() {
    var copy = new MemberRemoval.ManagedObject(VIRTUAL_MACHINE, "shop", "db", "u");
    return execute(new MemberRemoval.Step.Delete(WEST, copy, List.of()));
  }

  private Future<?> execute(MemberRemoval.Step step) {
    return departures.prepare(GROUP, step, Set.of()).compose(MemberRemovalEffects.Writes::send);
  }

  /** The group gets a new record then. */
  @Test
  void a_change_of_the_active_site() {
    Ownership at = Ownership.unclaimed().ownedBy(WEST);
    forgets(
        new FactKey(FactKey.QUORUM, GROUP_OWNERSHIP.qualified(), home, GROUP.ownershipName()),
        RESOURCE,
        () ->
            new OwnershipStore(quorum, home, view)
                .write(GROUP, new ObservedOwnership("u", "1", at), at.release()));
  }

  /** The next automatic failover of the group has the same name and would never be created. */
  @Test
  void the_deletion_of_a_refused_automatic_failover() {
    forgets(
        new FactKey(FactKey.QUORUM, FAILOVER.qualified(), home, "auto"),
        RESOURCE,
        () -> new ZoneEffects(ports, view).deleteFailover("auto", "u"));
  }

  @Test
  void the_status_of_a_test() {
    FactKey at = new FactKey(FactKey.QUORUM, TEST_FAILOVER.qualified(), home, "drill");
    var tests = new ResourceStore<>(ports, view, TypedKind.TEST_FAILOVER);
    forgets(at, RESOURCE, () -> tests.named("drill").writeStatus("1", NOTHING));
  }

  /** No event of the watch is needed to see that a deleted object is gone. */
  @Test
  void the_removal_of_the_last_finalizer() {
    FactKey at = new FactKey(FactKey.QUORUM, TEST_FAILOVER.qualified(), home, "drill");
    var response = ResponseFacts.object(TEST_FAILOVER, home, "drill", Map.of(), Map.of());
    response.getMetadata().setUid("u");
    response.getMetadata().setResourceVersion("2");
    response.getMetadata().setDeletionTimestamp("2026-01-01T12:00:00Z");
    forgets(at, RESOURCE, () -> ResponseFacts.store(view, at, response));
  }

  /** An API server that starts does not know custom resources for a moment. */
  @Test
  void but_nothing_is_forgotten_while_a_whole_kind_is_not_served() {
    FactKey at = new FactKey("west", PROTECTION_GROUP.qualified(), "shop", "web");
    view.apply(at, RESOURCE);
    for (String message :
        List.of("404 page not found", "the server could not find the requested resource")) {
      ResponseFacts.evictIfNotFound(
          view,
          at,
          Future.failedFuture(
              new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, message)));
    }
    assertThat(view.get(at)).contains(RESOURCE);
  }

  private void forgets(FactKey key, ClusterFact fact, Runnable call) {
    view.apply(key, fact);
    try {
      call.run();
    } catch (KubernetesFailure missing) {
      assertThat(missing.reason()).isEqualTo(KubernetesFailure.Reason.NOT_FOUND);
    }
    assertThat(view.get(key)).isEmpty();
  }
}
