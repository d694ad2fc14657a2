package io.siterecovery.pgctl.forcestart;

import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.QUORUM;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.json;
import static io.siterecovery.pgctl.ClusterReplies.quorum;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static io.siterecovery.pgctl.ClusterReplies.unreachable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.pgctl.ClusterReplies.Draft;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.forcestart.ForceStartDecision.Action;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.GroupTokens;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForceStartTest {
  @ParameterizedTest
  @CsvSource({
    // active site, VM's status, disk, condition, fenced, token, runStrategy, power, action
    "cluster1, Stopped,    UpToDate,     -,        true,  1/1,   Halted, '',       START",
    "cluster1, Stopped,    Consistent,   -,        true,  1/1,   Halted, on,       START",
    "cluster1, Stopped,    Unknown,      -,        true,  1/1,   Halted, '',       START",
    "'',       Stopped,    UpToDate,     -,        true,  1/1,   Halted, '',       START",
    "cluster1, Stopped,    UpToDate,     -,        true,  1/1,   Halted, off,      KEEP_OFF",
    "cluster1, Stopped,    UpToDate,     -,        true,  1/1,   Halted, finished, KEEP_OFF",
    "cluster1, Stopped,    UpToDate,     Stopped,  true,  1/1,   Halted, on,       NONE",
    "cluster1, Stopped,    Inconsistent, -,        true,  1/1,   Halted, '',       BLOCKED",
    "cluster1, Stopped,    Outdated,     -,        true,  1/1,   Halted, off,      BLOCKED",
    "cluster1, Stopped,    Diskless,     -,        true,  1/1,   Halted, '',       BLOCKED",
    "cluster1, Stopped,    UpToDate,     Diverged, true,  1/1,   Halted, '',       BLOCKED",
    "cluster1, Stopped,    UpToDate,     -,        true,  x/1,   Halted, '',       BLOCKED",
    // Not recovered earlier: safe only where its newest data is.
    "cluster1, LeftBehind, UpToDate,     -,        true,  1/1,   Halted, on,       START",
    "cluster2, LeftBehind, UpToDate,     -,        true,  1/1,   Halted, on,       BLOCKED",
    "cluster2, Running,    UpToDate,     -,        false, 3/1,   Always, '',       NONE",
    "cluster2, Stopped,    UpToDate,     -,        false, 3/1,   Halted, off,      NONE",
    "cluster2, Waiting,    UpToDate,     -,        false, 3/1,   Halted, on,       START",
    // Repeated: after an interruption, and after a user has stopped the VM.
    "cluster1, Stopped,    UpToDate,     -,        true,  101/0, Halted, on,       START",
    "cluster1, Running,    UpToDate,     -,        false, 101/0, Always, '',       START",
    "cluster1, Stopped,    UpToDate,     -,        false, 101/0, Halted, '',       KEEP_OFF",
  })
  void only_vms_that_should_run_and_have_their_data_start(
      String active,
      String state,
      String disk,
      String condition,
      boolean fenced,
      String token,
      String strategy,
      String power,
      Action expected) {
    Draft shop =
        group("shop", active)
            .vm("vm", state, disk)
            .with(condition.equals("Diverged") ? Group.SPLIT_BRAIN : condition, "True", condition);
    shop.json().withObject("/spec").put("vmPower", "Owner");
    SiteObjects site =
        new SiteObjects().vm("vm", token, strategy, power).fenced(fenced ? "vm" : "other");

    ForceStartDecision decision =
        ForceStartDecision.of(site.at("cluster2", shop), "cluster1", Set.of("vm-disk"));

    assertThat(decision.vms(expected)).containsExactly("vm");
    assertThat(decision.takenOver()).hasSize(expected == Action.START ? 1 : 0);
  }

  @Test
  void a_vm_without_its_pvc_stays_fenced_and_one_that_is_off_fails_over_with_its_group() {
    Draft shop =
        group("shop", "cluster1")
            .vm("a", "Stopped", "UpToDate")
            .vm("b", "Stopped", "UpToDate")
            .vm("c", "Stopped", "UpToDate");
    SiteObjects site =
        new SiteObjects()
            .vm("a", "1/1", "Halted", "")
            .vm("b", "1/1", "Halted", "")
            .vm("c", "1/1", "Halted", "finished")
            .fenced("a", "b", "c");

    ForceStartDecision decision =
        ForceStartDecision.of(site.at("cluster2", shop), "cluster1", Set.of("a-disk", "c-disk"));

    assertThat(decision.takenOver()).containsExactly("a", "c");
    assertThat(decision.entries().get(1).reason()).isEqualTo("PVC b-disk is missing");
  }

  @Test
  void stages_start_in_order_and_other_groups_do_not_wait_for_them() {
    List<String> started = new CopyOnWriteArrayList<>();
    CompletableFuture<String> lastStage = new CompletableFuture<>();

    List<String> results =
        ForcedStages.run(
            List.of(staged("alone", 0), staged("web", 10), staged("app", 2), staged("db", 1)),
            decision -> {
              String vm = decision.takenOver().getFirst();
              if (vm.equals("alone")) {
                lastStage.orTimeout(1, TimeUnit.MINUTES).join();
              }
              started.add(vm);
              if (vm.equals("web")) {
                lastStage.complete(vm);
              }
              return vm;
            });

    assertThat(started).containsExactly("db", "app", "web", "alone");
    assertThat(results).hasSameElementsAs(started);
  }

  private static ForceStartDecision staged(String vm, int position) {
    Draft shop = group("shop", "cluster1").vm(vm, "Stopped", "UpToDate");
    if (position > 0) {
      shop.json()
          .withObject("/status/planStage")
          .put("plan", "shop")
          .put("stage", vm)
          .put("position", position);
    }
    SiteObjects site = new SiteObjects().vm(vm, "1/1", "Halted", "").fenced(vm);
    return ForceStartDecision.of(site.at("cluster2", shop), "cluster1", Set.of(vm + "-disk"));
  }

  @Test
  void a_token_is_raised_once_and_only_for_its_own_group() {
    Group shop = new Group("cluster2", group("shop", "cluster1").json());
    FencingAnnotation forced =
        GroupTokens.forcing(GroupTokens.parse("prod/staging.shop/7/3", shop).orElseThrow(), shop);

    assertThat(forced).hasToString("prod/staging.shop/107/0");
    assertThat(GroupTokens.forcing(forced, shop)).isEqualTo(forced);
    assertThat(GroupTokens.parse("prod/staging.other/7/3", shop)).isEmpty();
    assertThat(GroupTokens.parse("../x/staging.shop/7/3", shop)).isEmpty();
    assertThat(GroupTokens.parse("../staging.shop/7/3", shop)).isEmpty();
    assertThat(GroupTokens.parse("prod/staging.shop/-7/3", shop)).isEmpty();
    assertThat(GroupTokens.parse("prod/staging.shop/9223372036854775807/3", shop)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', Always, ''",
    "Once, Once, ''",
    "Manual, Always, Manual",
    "RerunOnFailure, Always, RerunOnFailure"
  })
  void a_vm_starts_with_its_own_run_strategy_and_tolerates_the_taints_of_drbd(
      String own, String started, String remembered) {
    ObjectNode vm = (ObjectNode) json("{\"spec\": {\"runStrategy\": \"Halted\"}}");
    vm.withObject("/metadata/annotations")
        .put(ApiGroups.RUN_STRATEGY, own)
        .put(ApiGroups.POWER, "on");

    ForcedBoot.start(vm);

    assertThat(vm.at("/spec/runStrategy").asText()).isEqualTo(started);
    assertThat(vm.at("/metadata/annotations").path(ApiGroups.RUN_STRATEGY).asText())
        .isEqualTo(remembered);
    assertThat(vm.at("/metadata/annotations").has(ApiGroups.POWER)).isFalse();
    assertThat(vm.at("/spec/template/spec/tolerations").findValuesAsText("key"))
        .contains("drbd.linbit.com/lost-quorum");

    ObjectNode once = vm.deepCopy();
    ForcedBoot.haltUnlessRunning(vm);
    assertThat(GroupAtSite.isHalted(vm)).isTrue();
    ForcedBoot.start(vm);
    assertThat(vm).isEqualTo(once);
  }

  @Test
  void it_is_refused_unless_the_site_and_the_quorum_cluster_are_both_unreachable() {
    ClusterReply rejecting =
        new ClusterReply(
            PRIMARY,
            Optional.of(new Failure(Failure.Kind.UNAUTHORIZED, "cluster1 rejects you")),
            List.of(),
            List.of(),
            List.of());

    assertThat(
            ForceStartCommand.survivor(
                    List.of(unreachable(PRIMARY), reachable(DR), unreachable(QUORUM)), PRIMARY)
                .site())
        .isSameAs(DR);
    assertRefused("cluster1 is reachable", reachable(PRIMARY), reachable(DR), unreachable(QUORUM));
    assertRefused(
        "quorum cluster cluster3 is reachable", unreachable(PRIMARY), reachable(DR), quorum());
    assertRefused("cluster1 rejects you", rejecting, reachable(DR), unreachable(QUORUM));
    assertRefused(
        "cluster2 is unreachable", unreachable(PRIMARY), unreachable(DR), unreachable(QUORUM));
  }

  private static void assertRefused(String why, ClusterReply... replies) {
    assertThatThrownBy(() -> ForceStartCommand.survivor(List.of(replies), PRIMARY))
        .hasMessageContaining(why);
  }
}
