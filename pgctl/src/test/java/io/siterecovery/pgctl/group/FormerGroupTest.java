package io.siterecovery.pgctl.group;

import static io.siterecovery.model.ResourceKind.PROTECTION_GROUP;
import static io.siterecovery.model.ResourceKind.VIRTUAL_MACHINE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.resource.GroupName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerGroupTest {

  private final FakeClusters clusters;

  /** The watch events that pgctl has waited for. */
  private final List<String> events = new CopyOnWriteArrayList<>();

  FormerGroupTest(@TempDir Path folder) throws IOException {
    clusters = new FakeClusters(folder);
  }

  @AfterEach
  void stop() {
    clusters.close();
  }

  @Test
  void waits_until_the_token_is_removed_at_one_site_and_the_copy_is_deleted_at_the_other() {
    vm("one", "old", "MODIFIED");
    vm("two", "old", "DELETED");
    awaitRelease("db");
    assertThat(events)
        .containsExactly("one still held", "one MODIFIED", "two still held", "two DELETED");
  }

  @Test
  void a_vm_that_a_site_lacks_does_not_end_the_wait_for_the_next() {
    vm("two", "old", "DELETED");
    awaitRelease("cache", "db");
    assertThat(events).endsWith("two DELETED");
  }

  @Test
  void does_not_wait_for_a_group_that_still_lists_the_vm() {
    vm("one", "old", "MODIFIED");
    clusters.put("one", PROTECTION_GROUP, "old", "spec: {virtualMachines: [{name: db}]}");
    awaitRelease("db");
    assertThat(events).isEmpty();
  }

  @Test
  void does_not_wait_if_the_vm_returns_to_its_former_group() {
    vm("one", "next", "MODIFIED");
    awaitRelease("db");
    assertThat(events).isEmpty();
  }

  @Test
  void a_site_that_is_down_does_not_end_the_wait_at_the_other() {
    clusters.down.add("one");
    vm("two", "old", "MODIFIED");
    awaitRelease("db");
    assertThat(events).endsWith("two MODIFIED");
  }

  private void awaitRelease(String... vms) {
    new FormerGroup(clusters.connection(), new GroupName("shop", "next"))
        .awaitRelease(List.of(vms));
  }

  /** The VM db with a group's token. The second watch of it sees the release. */
  private void vm(String cluster, String group, String release) {
    ObjectNode vm = clusters.put(cluster, VIRTUAL_MACHINE, "db", "spec: {}");
    vm.withObject("/metadata/annotations").put(ApiGroups.CLAIM, "prod/shop." + group + "/1/1");
    clusters.serve(
        "/" + cluster + ApiServer.path(VIRTUAL_MACHINE, "shop"),
        exchange -> {
          try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (!path.endsWith(VIRTUAL_MACHINE.plural())) {
              boolean exists = path.endsWith("/db");
              FakeClusters.respond(exchange, exists ? 200 : 404, exists ? vm : vm.objectNode());
              return;
            }
            boolean isFirst = !events.contains(cluster + " still held");
            events.add(cluster + " " + (isFirst ? "still held" : release));
            if (!isFirst && release.equals("MODIFIED")) {
              vm.withObject("/metadata").remove("annotations");
            }
            ObjectNode event = vm.objectNode().put("type", isFirst ? "MODIFIED" : release);
            FakeClusters.respond(exchange, 200, event.set("object", vm));
          }
        });
  }
}
