package io.siterecovery.simulator;

import static io.siterecovery.simulator.world.World.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Kubernetes cannot refuse the deletion of an admission policy, so it must not wait for a poll. */
class DeletedPolicyTest extends ScriptedScene {

  @Test
  void each_deleted_policy_and_binding_is_restored_at_once() {
    control.start();
    pass(20);
    ApiServer standby = world.at(WEST);
    List<ObjectKey> installed =
        Stream.of(ResourceKind.ADMISSION_POLICY, ResourceKind.ADMISSION_POLICY_BINDING)
            .flatMap(kind -> standby.list(kind, ""))
            .map(Stored::key)
            .filter(key -> key.name().endsWith("-prod"))
            .toList();
    assertThat(installed).hasSizeGreaterThanOrEqualTo(6);

    for (ObjectKey key : installed) {
      standby.delete(USER, key, null);
      pass(2);
      assertThat(standby.get(key)).as("%s", key).isPresent();
    }
  }
}
