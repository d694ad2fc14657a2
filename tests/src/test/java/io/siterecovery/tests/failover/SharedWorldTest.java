package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs small test classes through JUnit, with worlds that only record their use. */
class SharedWorldTest {

  private static final String NESTED = "only the enclosing test runs this class";
  private static final List<String> LOG = new ArrayList<>();
  private static final SharedWorld.Kind<FakeWorld> KIND =
      new SharedWorld.Kind<>(
          FakeWorld.class,
          FakeWorld::new,
          world -> assertThat(world.users).doesNotContain("unsafe"));

  @Test
  void classes_share_a_world_that_meets_their_requirements() {
    assertThat(run(selectClass(Demanding.class), selectMethod(Plain.class, "passes")))
        .isEqualTo("start demanding plain close");
    assertThat(run(selectClass(Exclusive.class))).isEqualTo("start exclusive exclusive close");
  }

  @Test
  void a_world_that_violates_a_requirement_is_replaced() {
    assertThat(run(selectMethod(Plain.class, "passes"), selectClass(Demanding.class)))
        .isEqualTo("start plain close start demanding close");
  }

  @Test
  void a_class_can_need_an_unused_world_and_spoil_it() {
    assertThat(
            run(
                selectClass(Demanding.class),
                selectClass(Exclusive.class),
                selectMethod(Plain.class, "passes")))
        .isEqualTo("start demanding close start exclusive exclusive close start plain close");
  }

  @Test
  void a_failure_or_a_broken_invariant_gives_the_next_test_a_new_world() {
    assertThat(run(selectClass(Plain.class)))
        .isEqualTo("start unsafe close start close start plain close");
  }

  @Test
  void a_selected_step_runs_after_the_earlier_ones_without_a_tag() {
    assertThat(run(selectMethod(Steps.class, "third"))).isEqualTo("before first before third");
  }

  @Test
  void each_step_runs_once_and_none_after_a_failure() {
    assertThat(run(selectClass(Steps.class)))
        .isEqualTo("before first before optional before third before");
  }

  private static String run(DiscoverySelector... selectors) {
    LOG.clear();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectors)
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition")
                .build());
    return String.join(" ", LOG);
  }

  static final class FakeWorld implements AutoCloseable {
    private final List<String> users = new ArrayList<>();

    FakeWorld() {
      LOG.add("start");
    }

    void use(String user) {
      users.add(user);
      LOG.add(user);
    }

    @Override
    public void close() {
      LOG.add("close");
    }
  }

  @Disabled(NESTED)
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class Plain {
    @RegisterExtension static final SharedWorld<FakeWorld> WORLD = new SharedWorld<>(KIND);

    private final FakeWorld world;

    Plain(FakeWorld world) {
      this.world = world;
    }

    @Test
    void breaks_an_invariant() {
      world.use("unsafe");
    }

    @Test
    void fails() {
      throw new AssertionError();
    }

    @Test
    void passes() {
      world.use("plain");
    }
  }

  @Disabled(NESTED)
  static class Demanding {
    @RegisterExtension
    static final SharedWorld<FakeWorld> WORLD =
        new SharedWorld<>(KIND)
            .requiring(world -> world.users.stream().filter("plain"::equals).findAny());

    @Test
    void passes(FakeWorld world) {
      world.use("demanding");
    }
  }

  @Disabled(NESTED)
  static class Exclusive {
    @RegisterExtension
    static final SharedWorld<FakeWorld> WORLD = new SharedWorld<>(KIND).unused().spoiling();

    @RepeatedTest(2)
    void passes(FakeWorld world) {
      world.use("exclusive");
    }
  }

  @Disabled(NESTED)
  @Stepwise
  static class Steps {
    @BeforeEach
    void before() {
      LOG.add("before");
    }

    @Test
    @Order(1)
    void first() {
      LOG.add("first");
    }

    @Test
    @Order(2)
    @Tag("campaign")
    void optional() {
      LOG.add("optional");
    }

    @Test
    @Order(3)
    void third() {
      LOG.add("third");
    }

    @Test
    @Order(4)
    void fails() {
      throw new AssertionError();
    }

    @Test
    @Order(5)
    void last() {
      LOG.add("last");
    }
  }
}
