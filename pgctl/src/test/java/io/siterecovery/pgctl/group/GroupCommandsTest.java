package io.siterecovery.pgctl.group;

import static io.siterecovery.model.ResourceKind.ALIAS_PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.EVENT;
import static io.siterecovery.model.ResourceKind.PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.PROTECTION_ZONE;
import static io.siterecovery.model.ResourceKind.RECOVERY_PLAN;
import static io.siterecovery.model.ResourceKind.VIRTUAL_MACHINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Release;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.config.ConfigViewCommand;
import io.siterecovery.pgctl.config.VersionCommand;
import io.siterecovery.pgctl.get.DescribeCommand;
import io.siterecovery.pgctl.get.OutputOptions;
import io.siterecovery.pgctl.get.UnprotectedLister;
import io.siterecovery.pgctl.get.VmLister;
import io.siterecovery.pgctl.resource.Group;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change, delete and show a group, which is active on the primary cluster. */
class GroupCommandsTest {

  private static final String GROUP =
      """
      spec:
        desiredState: running
        virtualMachines: [{name: db}, {name: app, bootGroup: 4, dependsOn: [db]}]
      status: {activeCluster: one}
      """;
  private static final String RUNNING =
      "{spec: {running: true}, status: {printableStatus: Running}}";

  private final Path folder;
  private final FakeClusters clusters;
  private final ObjectNode original;
  private final ObjectNode copy;

  GroupCommandsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    clusters = new FakeClusters(folder);
    original = clusters.put("one", PROTECTION_GROUP, "web", GROUP);
    copy = clusters.put("two", PROTECTION_GROUP, "web", GROUP);
    annotations(copy).put(ApiGroups.COPY_OF, "one-protectiongroups");
    clusters.put("one", VIRTUAL_MACHINE, "cache", RUNNING);
  }

  @AfterEach
  void stop() {
    clusters.close();
  }

  @Test
  void deletion_warns_of_the_plans_that_use_the_group() throws Exception {
    clusters.put(
        "three",
        RECOVERY_PLAN,
        "dr-prod/named",
        "spec: {stages: [{groups: [{namespace: shop, name: web}]}]}");
    clusters.put("three", RECOVERY_PLAN, "dr-prod/selecting", "status: {groups: [shop/web]}");
    clusters.put("three", RECOVERY_PLAN, "dr-prod/unrelated", "status: {groups: [lab/web]}");

    clusters.run(DeleteCommand::new, "pg", "web", "--dry-run");

    assertThat(clusters.printed())
        .contains(
            "RecoveryPlan named names this group", "RecoveryPlan selecting selects this group")
        .doesNotContain("unrelated");
  }

  @Test
  void validation_of_an_invalid_group_shows_no_check_as_passed() throws Exception {
    for (ObjectNode group : List.of(original, copy)) {
      condition(group, Group.READY, "True", "Ready");
      condition(group, Group.INVALID, "True", "Invalid");
      group.withObject("/status/conditions/1").put("message", "PVC db-data does not exist");
    }

    assertThat(clusters.run(ValidateCommand::new, "pg", "web")).isEqualTo(1);

    assertThat(clusters.printed())
        .contains("Validation failed", "PVC db-data does not exist", "Not ready")
        .doesNotContain("PVCs are bound", "Geo-replication enabled", "Storage class");
  }

  @Test
  void removal_edits_the_original_and_drops_dependencies() throws Exception {
    assertThat(remove("db", "--yes")).isZero();

    assertThat(clusters.writes).containsExactly("PUT one protectiongroups");
    assertThat(original.at("/spec/virtualMachines"))
        .hasToString("[{\"name\":\"app\",\"bootGroup\":4,\"dependsOn\":[]}]");
    assertThat(clusters.printed()).contains("stay on one", "dependsOn");
  }

  @Test
  void a_removed_vm_can_be_added_elsewhere_while_a_copy_of_its_old_group_still_lists_it()
      throws Exception {
    String old = "{spec: {virtualMachines: [{name: cache}]}, status: {activeCluster: one}}";
    annotations(clusters.put("one", PROTECTION_GROUP, "old", old))
        .put(ApiGroups.COPY_OF, "two-protectiongroups");
    ObjectNode definition = clusters.put("two", PROTECTION_GROUP, "old", old);
    assertThatThrownBy(() -> add("cache", "--dry-run")).hasMessageContaining("already belongs");

    definition.withObject("/spec/virtualMachines/0").put("name", "other");
    assertThat(add("cache", "--dry-run")).isZero();
  }

  @Test
  void nothing_changes_without_confirmation_or_in_a_dry_run() throws Exception {
    assertThat(remove("db")).isEqualTo(1);
    assertThat(clusters.printed()).contains("Add --yes");
    assertThat(delete()).isEqualTo(1);
    assertThat(remove("db", "--yes", "--dry-run")).isZero();
    assertThat(delete("--yes", "--dry-run")).isZero();
    assertThat(add("cache", "--dry-run")).isZero();
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void wrong_members_are_refused() {
    clusters.put("one", PROTECTION_GROUP, "other", "spec: {virtualMachines: [{name: cache}]}");

    assertThatThrownBy(() -> remove("db", "app", "-y"))
        .hasMessageContaining("pgctl delete pg web -n shop");
    assertThatThrownBy(() -> remove("cache", "-y")).hasMessageEndingWith("members are db, app");
    assertThatThrownBy(() -> add("typo")).hasMessageStartingWith("VM typo not found");
    assertThatThrownBy(() -> add("cache"))
        .hasMessageEndingWith("pgctl remove vm cache --group other -n shop");
    assertThatThrownBy(() -> add("../db")).isInstanceOf(UsageError.class);
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void a_concurrent_edit_is_not_overwritten() throws Exception {
    clusters.beforeWrite =
        _ -> {
          clusters.beforeWrite = _ -> {};
          original.withArray("/spec/virtualMachines").addObject().put("name", "new");
          original.withObject("/metadata").put("resourceVersion", "2");
        };

    assertThat(remove("app", "-y")).isZero();

    assertThat(members(original)).containsExactly("db", "new");
  }

  @Test
  void a_failover_that_starts_after_the_confirmation_stops_the_command() {
    clusters.beforeWrite =
        _ -> {
          condition(original, Group.OWNED, "False", "Moving");
          original.withObject("/metadata").put("resourceVersion", "2");
        };

    assertThatThrownBy(() -> delete("-y")).hasMessageContaining("is in progress");
    original.withObject("/status").remove("conditions");
    original.withObject("/metadata").put("resourceVersion", "1");
    assertThatThrownBy(() -> remove("db", "-y")).hasMessageContaining("is in progress");
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void conflicting_edits_must_be_resolved_first() {
    condition(original, "Contested", "True", "BothChanged");

    assertThatThrownBy(() -> remove("db", "-y")).hasMessageContaining("conflicting edits");
  }

  @Test
  void while_the_original_is_unreachable_only_removal_works_and_edits_the_copy() throws Exception {
    clusters.down.add("one");

    assertThatThrownBy(() -> delete("-y")).hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> add("cache")).hasMessageContaining("active site cannot be read");
    assertThat(remove("app", "-y")).isZero();
    assertThat(clusters.writes).containsExactly("PUT two protectiongroups");
  }

  @Test
  void a_copy_is_not_edited_in_place_of_an_original_on_the_quorum_cluster() {
    for (ObjectNode site : List.of(original, copy)) {
      annotations(site).put(ApiGroups.COPY_OF, "x").put(ApiGroups.COPIED_FROM, "quorum/3");
    }
    clusters.down.add("three");

    assertThatThrownBy(() -> remove("app", "-y"))
        .hasMessageContaining("is defined on the quorum cluster");
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void an_alias_is_edited_too_without_restarting_a_stopped_group() throws Exception {
    ObjectNode alias = clusters.put("one", ALIAS_PROTECTION_GROUP, "web", GROUP);
    annotations(alias).put("argocd.argoproj.io/tracking-id", "shop");
    annotations(original)
        .put(ApiGroups.ALIAS_OF, alias.at("/metadata/uid").asText())
        .put(ApiGroups.PREFIX + "follows-generation", "1");
    original.withObject("/spec").put("desiredState", "stopped");

    assertThat(remove("app", "-y")).isZero();

    assertThat(members(alias)).containsExactly("db");
    assertThat(alias.get("spec")).isEqualTo(original.get("spec"));
    assertThat(alias.at("/spec/desiredState").asText()).isEqualTo("stopped");
    assertThat(clusters.printed()).contains("Argo CD manages this group");
  }

  @Test
  void a_group_defined_on_the_quorum_cluster_is_edited_in_its_own_deployment() throws Exception {
    String quorum = "spec: {virtualMachines: [{name: db, namespace: shop}]}";
    ObjectNode mine = clusters.put("three", PROTECTION_GROUP, "dr-mine/web", quorum);
    ObjectNode theirs = clusters.put("three", PROTECTION_GROUP, "dr-a/web", quorum);
    clusters.put("three", PROTECTION_ZONE, "dr-mine/mine", "spec: {primary: {name: one}}");
    clusters.put("three", PROTECTION_ZONE, "dr-a/a", "spec: {primary: {name: elsewhere}}");
    for (ObjectNode site : List.of(original, copy)) {
      annotations(site).put(ApiGroups.COPY_OF, "x").put(ApiGroups.COPIED_FROM, "quorum/3");
    }

    add("cache", "--timeout", "0");

    assertThat(mine.at("/spec/virtualMachines/1"))
        .hasToString("{\"name\":\"cache\",\"namespace\":\"shop\"}");
    assertThat(members(theirs)).containsExactly("db");
    assertThat(delete("-y", "--deployment", "a")).isZero();
    assertThat(clusters.writes)
        .containsExactly("PUT three protectiongroups", "DELETE three protectiongroups");
    assertThat(clusters.objects.values()).contains(mine, original, copy).doesNotContain(theirs);
  }

  @Test
  void a_vm_that_runs_at_the_standby_site_is_not_added_and_is_listed_there() {
    clusters.put("one", VIRTUAL_MACHINE, "away", "spec: {running: false}");
    annotations(clusters.put("two", VIRTUAL_MACHINE, "away", RUNNING)).put(ApiGroups.COPY_OF, "x");

    assertThatThrownBy(() -> add("away", "--yes", "--timeout", "1"))
        .hasMessageStartingWith("VM away runs on two");
    assertThat(clusters.writes).isEmpty();

    new UnprotectedLister(clusters.connection(), new OutputOptions()).list("away");
    assertThat(clusters.printed()).containsPattern("away +two +NoGroup");
  }

  @Test
  void adding_does_not_promise_to_start_a_vm_that_the_group_leaves_stopped() throws Exception {
    clusters.put("one", VIRTUAL_MACHINE, "off", "spec: {running: false}");

    add("off", "--dry-run");

    assertThat(clusters.printed()).contains("off is stopped").doesNotContain("will be started");
  }

  @Test
  void adding_asks_before_it_shuts_a_vm_down() throws Exception {
    original.withObject("/spec").put("desiredState", "stopped");

    assertThat(add("cache")).isEqualTo(1);

    assertThat(clusters.printed()).contains("cache will be shut down");
    assertThat(clusters.writes).isEmpty();

    add("cache", "--yes", "--timeout", "0");

    assertThat(original.at("/spec/virtualMachines/2/stopOnJoin").asBoolean()).isTrue();
  }

  @Test
  void a_sync_that_does_not_finish_is_reported_with_its_cause() throws Exception {
    original
        .withArray("/status/conditions")
        .addObject()
        .put("type", Group.SYNCED)
        .put("status", "False")
        .put("message", "VirtualMachine cache differs");

    assertThat(add("cache", "--timeout", "0")).isEqualTo(1);
    assertThat(clusters.printed()).contains("not protected yet: VirtualMachine cache differs");
  }

  @Test
  void a_failed_validation_is_reported_with_the_sync_that_causes_it() {
    condition(original, Group.INVALID, "True", "InvalidConfiguration");
    original
        .withArray("/status/conditions")
        .addObject()
        .put("type", Group.SYNCED)
        .put("status", "False")
        .put("reason", "NotCopied")
        .put("message", "two: VirtualMachine db differs");

    assertThat(new Group("one", original).whyInvalid())
        .endsWith(". Not synced to two: VirtualMachine db differs");
  }

  @Test
  void a_vm_is_protected_only_when_both_sites_report_it() throws Exception {
    for (ObjectNode site : List.of(original, copy)) {
      condition(site, Group.SYNCED, "True", "Copied");
    }
    original.withArray("/status/virtualMachines").addObject().put("name", "cache");

    assertThat(add("cache", "--timeout", "0")).isEqualTo(1);
    assertThat(clusters.printed()).contains("not protected yet");

    copy.withArray("/status/virtualMachines").addObject().put("name", "cache");
    assertThat(add("cache")).isZero();
    assertThat(members(original)).containsExactly("db", "app", "cache");
  }

  @Test
  void the_copy_at_the_active_site_is_deleted_only_after_its_promotion() throws Exception {
    List.of(original, copy).forEach(site -> site.withObject("/status").put("activeCluster", "two"));

    assertThat(delete("-y", "--timeout", "0")).isEqualTo(1);
    assertThat(clusters.writes).containsExactly("DELETE one protectiongroups");

    annotations(copy).remove(ApiGroups.COPY_OF);
    assertThat(delete("-y")).isZero();
    assertThat(clusters.writes).endsWith("DELETE two protectiongroups");
  }

  @Test
  void a_deletion_that_would_not_end_the_group_or_would_strand_its_vms_is_refused() {
    assertThatThrownBy(
            () -> delete("-y", "--kubeconfig", folder.resolve("two.kubeconfig").toString()))
        .hasMessageContaining("at the other site too");
    condition(original, Group.OWNED, "False", "LeftBetween");
    assertThatThrownBy(() -> delete("-y")).hasMessageContaining("would stay fenced");
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void a_protected_vm_is_listed_once_and_as_standby_if_its_active_site_is_down() throws Exception {
    clusters.put("one", VIRTUAL_MACHINE, "db", RUNNING);
    clusters.put("two", VIRTUAL_MACHINE, "db", "status: {printableStatus: Stopped}");

    assertThat(vms()).containsExactly("cache <none> one - Running", "db web one active Running");
    clusters.down.add("one");
    assertThat(vms()).containsExactly("db web two standby Stopped");
    assertThat(clusters.printed()).contains("pgctl: one: down");
  }

  @Test
  void describe_shows_the_events_of_both_sites_and_escapes_their_text() throws Exception {
    clusters.put("two", EVENT, "e", "{reason: GroupKept, message: \"a\\e[2J\\nb\"}");

    assertThat(clusters.run(DescribeCommand::new, "pg", "shop/web")).isZero();

    assertThat(clusters.printed())
        .containsPattern("Defined on: +one, namespace shop")
        .contains("activeCluster: one")
        .containsPattern("GroupKept .* two +a\\\\u001b\\[2J b");
  }

  @Test
  void config_view_prints_no_credential() throws Exception {
    Files.writeString(
        folder.resolve("config"),
        "ONBOARDING_SERVER=https://me:hunter2@dr.example\nTOKEN=hunter2\n",
        StandardOpenOption.APPEND);

    for (String format : List.of("table", "json", "yaml")) {
      assertThat(clusters.run(ConfigViewCommand::new, "-o", format)).isZero();
      assertThat(clusters.printed())
          .contains("https://REDACTED@dr.example", "one.kubeconfig")
          .doesNotContain("hunter2");
    }
  }

  @Test
  void version_prints_what_it_can_and_fails_if_a_cluster_is_down() throws Exception {
    clusters.down.add("one");
    clusters.objects.put("/two/version", original.objectNode().put("gitVersion", "v1.33.0"));
    ObjectNode deployment = original.objectNode();
    deployment.withObject("/metadata/labels").put("app.kubernetes.io/version", "0.2.0");
    clusters.objects.put("/three/apis/apps/v1/namespaces/x/deployments/y", deployment);

    assertThat(clusters.run(VersionCommand::new, "--client")).isZero();
    assertThat(clusters.run(VersionCommand::new)).isEqualTo(1);
    assertThat(clusters.printed())
        .contains(
            "Client Version: " + Release.VERSION,
            "Control Plane Version: 0.2.0",
            "(two): v1.33.0",
            "one: down");
  }

  private int add(String... arguments) throws Exception {
    return clusters.run(AddCommand::new, join("vm --group web", arguments));
  }

  private int remove(String... arguments) throws Exception {
    return clusters.run(RemoveCommand::new, join("vm --group web", arguments));
  }

  private int delete(String... arguments) throws Exception {
    return clusters.run(DeleteCommand::new, join("pg web", arguments));
  }

  private List<String> vms() {
    new VmLister(clusters.connection(), new OutputOptions(), false).list(null);
    return clusters
        .printed()
        .lines()
        .filter(line -> line.endsWith("<unknown>"))
        .map(line -> line.replaceAll(" +", " ").replace(" <unknown>", ""))
        .toList();
  }

  private static String[] join(String first, String... arguments) {
    return Stream.concat(Stream.of(first.split(" ", -1)), Stream.of(arguments))
        .toArray(String[]::new);
  }

  private static List<String> members(ObjectNode group) {
    return new Group("", group).names();
  }

  private static ObjectNode annotations(ObjectNode object) {
    return object.withObject("/metadata/annotations");
  }

  private static void condition(ObjectNode group, String type, String status, String reason) {
    group
        .withArray("/status/conditions")
        .addObject()
        .put("type", type)
        .put("status", status)
        .put("reason", reason);
  }
}
