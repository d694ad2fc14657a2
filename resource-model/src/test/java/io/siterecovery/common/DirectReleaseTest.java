package io.siterecovery.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.GroupOwnershipSpecBuilder;
import io.siterecovery.model.StartGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectReleaseTest {
  private static final StartGuard GUARD = new StartGuard(Set.of("vm"), Set.of("old"), Set.of());

  /**
   * A site is {@code <state> <epoch>}, and an ownership {@code <site> <epoch>}; - is unreachable.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          on 3     | fenced 2  | east 3   | released
          on 3     | -         | east 3   | released
          on 3     | on 1      | east 3   | released
          on 3     | running 3 | east 3   | it runs at the other site
          on 3     | -         | west 5   | its group is active on west
          on 3     | fenced 2  | moving 4 | its group has no active site
          on 3     | fenced 2  | none     | its group has no active site
          on 3     | halted 4  | east 3   | its group is frozen
          on 3     | fenced 2  | left 3   | a failover has not recovered it
          on 0     | halted 5  | west 5   | its group is active on west
          on 0     | halted 0  | east 3   | released
          on 0     | halted 0  | left 3   | a failover may be recovering it
          on 0     | -         | east 3   | the other site cannot be checked
          fenced 4 | running 5 | west 5   | released
          on 3     | fenced 2  | -        | released
          on 3     | on 5      | -        | it is set to run at the other site
          on 3     | fenced 5  | -        | it may have failed over to the other site
          on 3     | halted 3  | -        | it may have failed over to the other site
          on 3     | -         | -        | the other site cannot be checked
          """)
  void a_vm_is_released_only_where_it_may_run(
      String here, String other, String owner, String result) {
    DirectRelease release =
        new DirectRelease("prod", "east", site(here).orElseThrow(), site(other), ownerships(owner));
    assertThat(
            Optional.ofNullable(release.holds(GUARD, Set.of("new")).get("vm"))
                .map(DirectRelease.Hold::why)
                .orElse("released"))
        .isEqualTo(result);
    assertThat(release.holds(GUARD, Set.of("old"))).as("without a new boot").isEmpty();
  }

  private static Optional<SiteVms> site(String text) {
    if (text.equals("-")) {
      return Optional.empty();
    }
    String[] words = text.split(" ", -1);
    ObjectNode vm = JsonNodeFactory.instance.objectNode();
    vm.withObject("/spec")
        .put("runStrategy", Set.of("on", "running").contains(words[0]) ? "Always" : "Halted");
    if (!words[1].equals("0")) {
      vm.withObject("/metadata/annotations")
          .put(ApiGroups.CLAIM, "prod/shop.web/" + words[1] + "/0");
    }
    ObjectNode instance = JsonNodeFactory.instance.objectNode();
    instance.withObject("/status").put("phase", "Running");
    return Optional.of(
        new SiteVms(
            Map.of("vm", vm),
            words[0].equals("running") ? Map.of("vm", instance) : Map.of(),
            words[0].equals("fenced") ? Set.of("vm") : Set.of()));
  }

  private static Optional<List<GroupOwnershipSpec>> ownerships(String text) {
    String[] words = text.split(" ", -1);
    if (words.length == 1) {
      return text.equals("-") ? Optional.empty() : Optional.of(List.of());
    }
    GroupOwnershipSpec.Holder holder =
        words[0].equals("moving")
            ? new GroupOwnershipSpec.Holder(
                null, new GroupOwnershipSpec.Moving("east", "west"), null)
            : new GroupOwnershipSpec.Holder(words[0].equals("west") ? "west" : "east", null, null);
    return Optional.of(
        List.of(
            GroupOwnershipSpecBuilder.builder()
                .namespace("shop")
                .group("web")
                .holder(holder)
                .epoch(Long.parseLong(words[1]))
                .leftBehind(words[0].equals("left") ? List.of("vm") : null)
                .build()));
  }
}
