package io.siterecovery.simulator;

import static io.siterecovery.simulator.world.World.EAST;
import static io.siterecovery.simulator.world.World.QUORUM;
import static io.siterecovery.simulator.world.World.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.Excuse;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays the control plane by hand, to show where each excuse ends. The group is active at the first
 * site, and only its second VM is fenced at the other.
 */
class ExcusesTest {

  private static final Author USER = Author.ofUser("user");
  private static final Author PRODUCT = Author.controlPlane("cp1", "prod");
  private static final ObjectKey OWNERSHIP =
      new ObjectKey(ResourceKind.GROUP_OWNERSHIP, "dr-prod", "shop.web");

  private final EventQueue events = new EventQueue();
  private final RunTrace trace = new RunTrace(events, false);
  private final World world = new World(Layout.plain(), events, new RandomSource(1), trace);
  private final Oracle oracle = new Oracle(world, events, trace);

  ExcusesTest() {
    world.add(Quirk.TWO_PRIMARIES);
    ObjectNode ownership = Objects.object(OWNERSHIP.kind(), "dr-prod", OWNERSHIP.name());
    ownership.set(
        "spec",
        json("{'namespace':'shop','group':'web','term':1,'holder':{'at':'east'},'epoch':1}"));
    world.at(QUORUM).create(PRODUCT, OWNERSHIP.kind(), ownership);
    ObjectNode fence = Objects.object(ResourceKind.CONFIG_MAP, "shop", ApiGroups.FENCE);
    for (String entry : List.of("web-2", "pvc_web-2-disk1", "pvc_web-2-disk2")) {
      fence.withObject("/data").put(entry, "prod/shop.web/1/1");
    }
    world.at(WEST).create(PRODUCT, ResourceKind.CONFIG_MAP, fence);
    world
        .at(EAST)
        .list(ResourceKind.VIRTUAL_MACHINE, "shop")
        .forEach(vm ->
            world
                .at(EAST)
                .update(
                    PRODUCT,
                    vm.key(),
                    tree ->
                        tree.withObject("/metadata/annotations")
                            .put(ApiGroups.CLAIM, "prod/shop.web/1/1")));
    pass(30);
  }

  @ParameterizedTest
  @EnumSource
  void each_excuse_is_a_documented_limit(Excuse excuse) throws IOException {
    assertThat(Files.readAllLines(Path.of("../../docs/reference/limits.md")))
        .contains("### " + excuse.heading());
  }

  @Test
  void a_vm_that_waits_to_join_excuses_no_other_vm() {
    power(USER, WEST, "web-1", true);
    report("{'unprotected':[{'name':'web-1'}]}");
    oracle.end().check();
    assertThat(violation()).isEmpty();
    assertThat(oracle.excused()).containsExactly(Excuse.WAITS_TO_JOIN);

    power(USER, EAST, "web-2", false);
    oracle.end().check();
    assertThat(violation()).startsWith("DesiredVmsRun: shop/web-2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_vm_waits_to_join_only_if_a_user_has_caused_it_and_the_group_reports_it(boolean byUser) {
    power(USER, EAST, "web-1", false);
    power(byUser ? USER : Author.SYSTEM, WEST, "web-1", true);
    report(byUser ? "{}" : "{'unprotected':[{'name':'web-1'}]}");

    oracle.end().check();

    assertThat(violation()).contains("shop/web-1");
    assertThat(oracle.excused()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"Critical, true, true", "Warning, true, false", "Critical, false, false"})
  void exactly_two_writers_are_a_critical_finding(
      String severity, boolean runsTwice, boolean holds) {
    oracle.doubleWriters().setCanReport(true);
    power(USER, WEST, "web-1", runsTwice);
    report(
        "{'unprotected':[{'name':'web-1'}],'findings':[{'reason':'SplitBrainSuspected','severity':'%s','subjects':[{'name':'web-1'}]}]}"
            .formatted(severity));

    pass(100);

    assertThat(violation()).matches(holds ? "" : "DoubleWritersAreReported.*");
  }

  @Test
  void a_vm_must_run_however_often_users_have_stopped_it() {
    for (int i = 0; i < 4; i++) {
      power(PRODUCT, EAST, "web-1", true);
      power(USER, EAST, "web-1", false);
    }
    report("{'findings':[{'reason':'PowerContested','details':['web-1']}]}");

    oracle.end().check();

    assertThat(violation()).startsWith("DesiredVmsRun");
  }

  private void power(Author author, String site, String vm, boolean on) {
    world
        .at(site)
        .update(
            author,
            new ObjectKey(ResourceKind.VIRTUAL_MACHINE, "shop", vm),
            tree -> tree.withObject("/spec").put("running", on).remove("runStrategy"));
    pass(30);
  }

  private void report(String status) {
    world
        .at(EAST)
        .update(
            PRODUCT,
            new ObjectKey(ResourceKind.PROTECTION_GROUP, "shop", "web"),
            tree -> tree.set("status", json(status)));
  }

  private void pass(int seconds) {
    long end = events.micros() + seconds * EventQueue.SECOND;
    while (events.step(end)) {
      oracle.checkStep();
    }
  }

  private String violation() {
    return oracle.violation().map(Violation::toString).orElse("");
  }

  private static JsonNode json(String text) {
    return Assertions.assertDoesNotThrow(
        () -> ResourceJson.mapper().readTree(text.replace('\'', '"')));
  }
}
