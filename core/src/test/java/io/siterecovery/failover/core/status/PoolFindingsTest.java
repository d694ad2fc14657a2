package io.siterecovery.failover.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.failover.core.status.PoolReading.Failure;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolFindingsTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final long GIB = 1L << 20;

  private List<Finding> stored = List.of();

  @ParameterizedTest
  @CsvSource({
    "20, 20, ''",
    "19, 90, Warning StoragePoolLow west",
    "90, 19, Warning StoragePoolLow west",
    "5, 5, Warning StoragePoolLow west",
    "4, 90, Critical StoragePoolLow west",
    "90, 4, Critical StoragePoolLow west"
  })
  void data_and_metadata_count_alike(int data, int metadata, String expected) {
    assertThat(after(pool("east", 50, 50), pool("west", data, metadata))).isEqualTo(expected);
  }

  @Test
  void the_advice_extends_what_is_low_until_the_finding_is_gone() {
    after(pool("west", 2, 10));
    String exec =
        "run on west: kubectl exec -n piraeus-datastore ds/linstor-satellite.west-1 -c linstor-satellite -- lvextend ";
    assertThat(stored.getFirst().details())
        .containsExactly(
            "west-1/vms has 2% of its data space free. To extend it, "
                + exec
                + "--size +40G vg/thin",
            "west-1/vms has 10% of its metadata space free. To extend it, "
                + exec
                + "--poolmetadatasize +1G vg/thin");
  }

  @Test
  void a_pool_that_fills_further_is_no_new_event() {
    after(pool("east", 15, 50));
    List<Finding> before = stored;
    after(pool("east", 14, 50));
    assertThat(FindingLists.changes(before, stored)).isEmpty();
  }

  @Test
  void a_pool_that_cannot_be_read_is_a_finding_after_ten_minutes() {
    assertThat(after(unread(599))).isEmpty();
    assertThat(after(unread(600))).isEqualTo("Warning StoragePoolUnknown east");
    assertThat(after(unread(0))).as("a new instance").isEqualTo("Warning StoragePoolUnknown east");
    assertThat(after(pool("east", 50, 50))).isEmpty();
  }

  @Test
  void only_a_newer_reading_clears_a_low_pool() {
    String low = after(pool("east", 3, 50));
    assertThat(evaluate(Optional.empty())).isEqualTo(low);
    assertThat(after(unread(0))).isEqualTo(low);
    assertThat(after(pool("east", 50, 50))).isEmpty();
  }

  private static PoolReading pool(String site, int data, int metadata) {
    PoolSpace.Thin thin = new PoolSpace.Thin("vg/thin", OptionalDouble.of(metadata));
    return new PoolReading(
        site,
        site + "-1",
        Optional.of("vms"),
        Optional.of(new PoolSpace(data * GIB, 100 * GIB, Optional.of(thin))),
        true,
        Optional.empty());
  }

  private static PoolReading unread(int seconds) {
    Failure failure = new Failure(NOW.minusSeconds(seconds), "HTTP 503");
    return new PoolReading(
        "east", "east-1", Optional.empty(), Optional.empty(), false, Optional.of(failure));
  }

  private String after(PoolReading... pools) {
    return evaluate(Optional.of(List.of(pools)));
  }

  private String evaluate(Optional<List<PoolReading>> pools) {
    ProtectionZoneStatus zone =
        ResourceJson.read(
            "status", ResourceJson.mapper().createObjectNode(), ProtectionZoneStatus.class);
    stored =
        PoolFindings.of(
            new DeploymentState(
                List.of("east", "west"),
                zone.withFindings(stored, NOW),
                true,
                true,
                List.of(),
                List.of(),
                List.of(),
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                pools,
                Map.of(),
                Optional.empty(),
                NOW));
    return String.join(
        ", ",
        stored.stream().map(one -> one.severity() + " " + one.key().replace('/', ' ')).toList());
  }
}
