package io.siterecovery.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurfaceTest {

  private static final String RELEASED =
      """
      failover
        ! at least 1 characters
        ! at most 63 characters
        ! needs group
        column 1 State
        may be planned
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "failover | moves | failover: is gone",
        "may be planned | other | failover: was may be planned",
        "column 1 State | column 1 Step | failover: was column 1 State",
        "! needs group | ! needs zone | failover: is new: ! needs zone",
        "at most 63 | at most 62 | failover: is new: ! at most 62 characters",
        "at least 1 | at least 2 | failover: is new: ! at least 2 characters",
        "at most 63 characters | matches ^a$ | failover: is new: ! matches ^a$",
      })
  void a_break_is_reported_with_its_subject(String old, String now, String reported) {
    assertThat(breaks(RELEASED.replace(old, now))).contains(reported);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'  ! needs group' | ''",
        "at most 63 | at most 253",
        "at least 1 | at least 0",
        "'  may be planned' | '  may be planned\n  may be emergency'",
        "'  may be planned' | '  may be planned\nnew subject\n  ! needs what is new'",
      })
  void fewer_required_inputs_and_additional_outputs_are_compatible(String old, String now) {
    assertThat(breaks(RELEASED.replace(old, now))).isEmpty();
  }

  @Test
  void a_pattern_may_become_a_rule_with_a_message() {
    Surface released = Surface.read("time\n  ! matches ^[0-9]+h$\n");
    assertThat(
            Surface.breaks(released, Surface.read("time\n  ! holds self.matches('^[0-9]+h$')\n")))
        .isEmpty();
    assertThat(Surface.breaks(released, Surface.read("time\n  ! holds self.matches('^[0-9]h$')\n")))
        .hasSize(1);
  }

  private static Iterable<String> breaks(String present) {
    return Surface.breaks(Surface.read(RELEASED), Surface.read(present.replaceAll("\n\n", "\n")));
  }

  @Test
  void a_new_rule_may_restrict_a_new_field_but_not_a_released_one() {
    Surface released = Surface.read("spec\nspec.old\n");

    assertThat(
            Surface.breaks(
                released,
                Surface.read(
                    "spec\n  ! holds !has(self.fresh) || false\n  ! holds !has(self.old) || false\nspec.fresh\nspec.old\n")))
        .containsExactly("spec: is new: ! holds !has(self.old) || false");
  }

  @Test
  void a_new_rule_may_forbid_adding_and_removing_a_new_field_but_nothing_more() {
    Surface present =
        Surface.read(
            """
            spec
              ! holds has(self.fresh) == has(oldSelf.fresh)
              ! holds has(self.fresh) == has(oldSelf.fresh) && false
              ! holds has(self.fresh) == has(oldSelf.old)
              ! holds has(self.old) == has(oldSelf.old)
            spec.fresh
            spec.old
            """);

    assertThat(Surface.breaks(Surface.read("spec\nspec.old\n"), present))
        .containsExactly(
            "spec: is new: ! holds has(self.fresh) == has(oldSelf.fresh) && false",
            "spec: is new: ! holds has(self.fresh) == has(oldSelf.old)",
            "spec: is new: ! holds has(self.old) == has(oldSelf.old)");
  }
}
