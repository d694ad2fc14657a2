package io.siterecovery.failover.core.snapshot;

import static io.siterecovery.failover.core.testfailover.LinstorObjects.storagePool;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.PoolSpace;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolReserveTest {

  @ParameterizedTest
  @CsvSource({
    "100, 1000, 10, 0, ''",
    "99, 1000, 10, 0, has less than 10% free",
    "100, 1000, 10, 1, would have less than 10% free",
    "900, 1000, 9.9, 0, less than 10% of its metadata space",
    "0, 0, 50, 0, does not report its free space"
  })
  void nothing_is_added_to_a_pool_that_is_low_or_unknown(
      long free, long total, double metadata, long written, String why) {
    PoolSpace.Thin thin = new PoolSpace.Thin("vg/thin", OptionalDouble.of(metadata));
    Pool pool = storagePool(true, free, total, Optional.of(thin));
    assertThat(SnapshotPolicy.lackOfRoom("n1/thin", pool, written).orElse(""))
        .contains(why)
        .matches(text -> text.isEmpty() == why.isEmpty());
  }
}
