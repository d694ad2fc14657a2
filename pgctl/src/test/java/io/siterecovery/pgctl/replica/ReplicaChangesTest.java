package io.siterecovery.pgctl.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Replica.State;
import io.siterecovery.model.ManualCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaChangesTest {

  private final List<Replica> replicas =
      new ArrayList<>(
          List.of(
              new Replica("a", "old", "fast", State.USABLE, false, false, 100, 60),
              new Replica("b", "old", "fast", State.USABLE, false, false, 100, 60)));

  @Test
  void a_node_without_the_pool_or_without_room_is_replaced_by_another_of_its_site() {
    assertThat(nodes(pool("new-1", "thin", 200), pool("new-2", "thin", 900)))
        .containsExactly("new-1", "new-1");
    assertThat(nodes(pool("new-1", "thin", 100), pool("new-2", "thin", 900)))
        .containsExactly("new-1", "new-2");
    assertThat(
            nodes(
                pool("new-1", "other", 900),
                pool("new-2", "thin", 200),
                pool("new-3", "thin", 190)))
        .containsExactly("new-2", "new-2");
    assertThat(nodes(pool("old", "thin", 900), pool("new-1", "thin", 70)))
        .containsExactly("new-1", "nowhere");
  }

  @Test
  void a_second_run_does_not_add_a_replica_beside_the_one_on_another_node() {
    replicas.add(new Replica("a", "new-2", "fast", State.NOT_UP_TO_DATE, false, false, 100, 0));
    assertThat(changes().creations())
        .extracting(ReplicaChanges.Creation::resource)
        .containsExactly("b");
  }

  @Test
  void a_replica_that_is_being_deleted_does_not_protect_its_site() {
    replicas.add(new Replica("a", "new-2", "thin", State.WITHDRAWN, false, false, 100, 60));
    assertThat(changes().creations())
        .extracting(ReplicaChanges.Creation::resource)
        .containsExactly("a", "b");
    assertThat(ReplicaChanges.replacing("new-1", site("new-1"), Set.of("a"), replicas).creations())
        .hasSize(1);
  }

  private static Pool pool(String node, String name, long freeKib) {
    return new Pool(node, name, false, true, freeKib, 1000, Optional.empty(), List.of());
  }

  private List<String> nodes(Pool... pools) {
    return changes().placed(List.of(pools), ReplicaChangesTest::site).values().stream()
        .map(one -> one.map(ReplicaChanges.Creation::node).orElse("nowhere"))
        .toList();
  }

  private ReplicaChanges changes() {
    return ReplicaChanges.of(
        Stream.of("a", "b")
            .map(resource ->
                new ManualCommand(
                    null,
                    "linstor node lost old; " + resource,
                    new ManualCommand.LinstorChange("AddReplica", "new-1", resource, "thin")))
            .toList(),
        replicas,
        ReplicaChangesTest::site);
  }

  private static Set<String> site(String node) {
    return node.startsWith("new-") ? Set.of("new-1", "new-2", "new-3") : Set.of(node);
  }

  @Test
  void a_replaced_node_leaves_each_disk_a_replica_where_its_vm_runs() {
    replicas.add(new Replica("a", "new-1", "thin", State.NOT_UP_TO_DATE, false, false, 100, 60));
    replicas.add(new Replica("a", "new-3", "diskless", State.DISKLESS, true, false, 100, 0));
    replicas.add(new Replica("last", "new-1", "thin", State.NOT_UP_TO_DATE, false, false, 100, 60));
    ReplicaChanges changes =
        ReplicaChanges.replacing("new-1", site("new-1"), Set.of("a"), replicas);

    assertThat(changes.lostNodes()).containsExactly("new-1");
    assertThat(changes.creations())
        .containsExactly(new ReplicaChanges.Creation("new-3", "a", "thin"));
    assertThat(changes.lastCopies()).containsExactly("last");
  }

  @Test
  void a_second_run_of_a_replacement_finds_the_protected_disks_that_the_site_lacks() {
    ReplicaChanges changes =
        ReplicaChanges.replacing("new-1", site("new-1"), Set.of("a"), replicas);

    assertThat(changes.lostNodes()).isEmpty();
    assertThat(changes.creations())
        .extracting(ReplicaChanges.Creation::resource)
        .containsExactly("a");
  }
}
