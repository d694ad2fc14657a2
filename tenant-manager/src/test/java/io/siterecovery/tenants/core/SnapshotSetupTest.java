package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotSetupTest {

  @Test
  void kubevirt_needs_one_class_of_linstor_and_a_controller() {
    ObjectNode own = snapshotClass("linstor.csi.linbit.com");
    ObjectNode preferred = own.deepCopy();
    preferred
        .withObject("/metadata/annotations")
        .put("snapshot.storage.kubernetes.io/is-default-class", "true");

    assertThat(SnapshotSetup.of(List.of(snapshotClass("rbd.csi.ceph.com")), true))
        .isEqualTo(SnapshotSetup.NO_CLASS);
    assertThat(SnapshotSetup.of(List.of(own), false)).isEqualTo(SnapshotSetup.NO_CONTROLLER);
    assertThat(SnapshotSetup.of(List.of(own, own), true)).isEqualTo(SnapshotSetup.NO_DEFAULT_CLASS);
    assertThat(SnapshotSetup.of(List.of(own, preferred), true)).isEqualTo(SnapshotSetup.READY);
  }

  private static ObjectNode snapshotClass(String driver) {
    return JsonNodeFactory.instance.objectNode().put("driver", driver);
  }
}
