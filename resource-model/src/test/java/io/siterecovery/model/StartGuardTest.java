package io.siterecovery.model;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StartGuardTest {

  @Test
  void each_deployment_reads_only_its_own_guard() {
    StartGuard guard = new StartGuard(Set.of("web", "db"), Set.of("b1"), Set.of());
    var namespace = guard.patch("prod");
    assertThat(
            namespace
                .at("/metadata/annotations/protected-vms.siterecovery.trilio.io~1prod")
                .asText())
        .isEqualTo("db,web");
    assertThat(StartGuard.of("prod", namespace)).contains(guard);
    assertThat(StartGuard.of("other", namespace)).isEmpty();
  }

  @Test
  void a_list_that_exceeds_the_size_limit_covers_every_vm() {
    Set<String> many =
        IntStream.range(0, 10_000).mapToObj(i -> "a-rather-long-name-" + i).collect(toSet());
    StartGuard guard = new StartGuard(many, Set.of("b1"), many);
    assertThat(guard.patch("prod").toString()).hasSizeLessThan(1024);
    assertThat(guard.covers(many)).isTrue();
    assertThat(guard.holds("a-rather-long-name-7")).isTrue();
  }
}
