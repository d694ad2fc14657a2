package io.siterecovery.failover.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SimilarNamesTest {

  private static final List<String> GROUPS =
      List.of("production-app", "web-tier", "web-tier-2", "database", "web");

  @Test
  void a_typo_suggests_the_intended_name() {
    assertThat(similar("web-teir")).containsExactly("web-tier");
    assertThat(similar("web_tier")).containsExactly("web-tier");
    assertThat(similar("prodution-app")).containsExactly("production-app");
    assertThat(similar("web-tier-3")).containsExactly("web-tier-2", "web-tier");
    assertThat(similar("database")).as("the same in another namespace").contains("database");
  }

  @Test
  void different_names_are_not_suggested() {
    assertThat(similar("mail")).isEmpty();
    assertThat(similar("x")).isEmpty();
  }

  private static List<String> similar(String typed) {
    return SimilarNames.to(typed, GROUPS, Function.identity());
  }
}
