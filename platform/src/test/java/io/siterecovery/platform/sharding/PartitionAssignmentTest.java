package io.siterecovery.platform.sharding;

import static io.siterecovery.platform.sharding.Isolation.DEDICATED;
import static io.siterecovery.platform.sharding.Isolation.POOLED;
import static io.siterecovery.platform.sharding.Isolation.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.sharding.PartitionAssignment.Mode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionAssignmentTest {

  private static final int PARTITIONS = 16;
  private static final Set<Integer> ALL =
      IntStream.range(0, PARTITIONS).boxed().collect(Collectors.toSet());
  private static final Mode EVERYBODY = new Mode.Pooled();
  private static final Mode PROD_ONLY = new Mode.Dedicated("prod");

  /** Other libraries and later releases must compute the same partitions. */
  @ParameterizedTest
  @CsvSource({"prod,16,7", "staging,16,15", "tenant-1,16,11", "kühl,16,15", "prod,1,0", "prod,7,5"})
  void the_partition_of_a_name_never_changes(String name, int partitions, int expected) {
    assertThat(PartitionAssignment.partitionOf(name, partitions)).isEqualTo(expected);
  }

  @Test
  void many_deployments_are_spread_over_all_partitions() {
    Set<Integer> used = new HashSet<>();
    IntStream.range(0, 200)
        .forEach(i -> used.add(PartitionAssignment.partitionOf("tenant-" + i, PARTITIONS)));
    assertThat(used).isEqualTo(ALL);
  }

  @Test
  void each_deployment_belongs_to_exactly_one_partition_owner() {
    List<PartitionAssignment> shares =
        List.of(
            new PartitionAssignment(EVERYBODY, PARTITIONS, Set.of(0, 3, 6, 9, 12, 15)),
            new PartitionAssignment(EVERYBODY, PARTITIONS, Set.of(1, 4, 7, 10, 13)),
            new PartitionAssignment(EVERYBODY, PARTITIONS, Set.of(2, 5, 8, 11, 14)),
            new PartitionAssignment(EVERYBODY, PARTITIONS, Set.of()));
    for (int i = 0; i < 200; i++) {
      String name = "tenant-" + i;
      assertThat(shares).filteredOn(share -> share.covers(name, POOLED)).hasSize(1);
    }
  }

  @Test
  void nothing_is_covered_before_the_share_is_known() {
    assertThat(PartitionAssignment.nothing(EVERYBODY).covers("prod", POOLED)).isFalse();
    assertThat(PartitionAssignment.nothing(PROD_ONLY).covers("prod", DEDICATED)).isFalse();
  }

  @Test
  void pooled_and_dedicated_instances_never_cover_the_same() {
    PartitionAssignment pool = new PartitionAssignment(EVERYBODY, PARTITIONS, ALL);
    PartitionAssignment own = new PartitionAssignment(PROD_ONLY, PARTITIONS, ALL);
    assertThat(pool.covers("prod", POOLED)).isTrue();
    assertThat(own.covers("prod", POOLED)).isFalse();
    assertThat(pool.covers("prod", DEDICATED)).isFalse();
    assertThat(own.covers("prod", DEDICATED)).isTrue();
    assertThat(own.covers("staging", DEDICATED)).isFalse();
    assertThat(own.covers("prod", UNKNOWN)).isFalse();
    assertThat(EVERYBODY.group()).isEqualTo("site-recovery.control-plane");
    assertThat(PROD_ONLY.group()).isEqualTo("site-recovery.dr-prod");
  }

  /** The pool takes the deployment in order to report the fault. */
  @Test
  void a_deployment_with_unknown_isolation_belongs_to_the_pool() {
    assertThat(new PartitionAssignment(EVERYBODY, PARTITIONS, ALL).covers("prod", UNKNOWN))
        .isTrue();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "pooled")
  void deployments_are_pooled_unless_their_label_says_otherwise(String label) {
    assertThat(Isolation.of(label)).isEqualTo(POOLED);
  }

  @ParameterizedTest
  @CsvSource({"dedicated,DEDICATED", "Dedicated,UNKNOWN", "'',UNKNOWN", "shared,UNKNOWN"})
  void other_labels(String label, Isolation expected) {
    assertThat(Isolation.of(label)).isEqualTo(expected);
  }
}
