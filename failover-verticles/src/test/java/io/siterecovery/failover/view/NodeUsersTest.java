package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeUsersTest {

  private static final GroupId WEB = new GroupId("shop", "web");
  private static final GroupId DB = new GroupId("shop", "db");

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void names_only_other_groups_that_run_on_these_nodes() {
    running("own", WEB, "n1", "Running");
    running("elsewhere", DB, "n2", "Running");
    running("over", DB, "n1", "Succeeded");
    assertThat(onNode1()).isEmpty();
    running("there", DB, "n1", "Scheduled");
    assertThat(onNode1()).containsExactly("shop/db");
  }

  private Set<String> onNode1() {
    return new NodeUsers(view, "prod").besides(WEB, "cluster2", Set.of("n1")).named();
  }

  private void running(String vm, GroupId group, String node, String phase) {
    String token = "prod/" + group.ownershipName() + "/1/1";
    ObjectMeta meta =
        new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of(ApiGroups.CLAIM, token));
    put(
        ResourceKind.VIRTUAL_MACHINE,
        vm,
        new VirtualMachineFact(meta, true, null, List.of(), List.of(), null, null));
    put(
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        vm,
        new VirtualMachineInstanceFact(meta, phase, node, true, null));
  }

  private void put(ResourceKind kind, String name, ClusterFact fact) {
    view.apply(new FactKey("cluster2", kind.qualified(), "shop", name), fact);
  }
}
