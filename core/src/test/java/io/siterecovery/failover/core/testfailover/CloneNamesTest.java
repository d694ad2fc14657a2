package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.definition.Reference;
import io.siterecovery.model.definition.References;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CloneNamesTest {

  private static final CloneNames NAMES = new CloneNames("-x");

  @Test
  void a_copy_refers_to_the_renamed_objects_and_keeps_its_host_name() throws IOException {
    ObjectNode vm =
        (ObjectNode)
            new ObjectMapper()
                .readTree(
                    """
                    {"metadata": {"name": "db", "namespace": "shop"},
                     "spec": {"instancetype": {"kind": "VirtualMachineInstancetype", "name": "a", "revisionName": "b"},
                      "preference": {"name": "of-the-cluster"},
                      "template": {"spec": {
                       "accessCredentials": [{"sshPublicKey": {"source": {"secret": {"secretName": "c"}}}}],
                       "volumes": [{"persistentVolumeClaim": {"claimName": "root"}}, {"secret": {"secretName": "d"}},
                        {"configMap": {"name": "e"}}, {"sysprep": {"configMap": {"name": "f"}}},
                        {"cloudInitNoCloud": {"secretRef": {"name": "g"}, "networkDataSecretRef": {"name": "h"}}},
                        {"containerDisk": {"imagePullSecret": "i"}}, {"serviceAccount": {"serviceAccountName": "default"}}]}}}}
                    """);

    NAMES.rename(vm);

    assertThat(References.of(vm))
        .extracting(Reference::name)
        .containsExactlyInAnyOrder(
            "a-x",
            "b-x",
            "c-x",
            "d-x",
            "e-x",
            "f-x",
            "g-x",
            "h-x",
            "i-x",
            "of-the-cluster",
            "default");
    assertThat(vm.findValuesAsText("claimName")).containsExactly("root-x");
    assertThat(vm.at("/metadata/name").asText()).isEqualTo("db-x");
    assertThat(vm.at("/spec/template/spec/hostname").asText()).isEqualTo("db");
  }

  @Test
  void long_names_stay_valid_and_distinct() {
    String start = "a".repeat(53) + "." + "b".repeat(8);

    assertThat(List.of(NAMES.of(start + "1"), NAMES.of(start + "2")))
        .doesNotHaveDuplicates()
        .allSatisfy(name -> assertThat(name).hasSizeLessThan(64).doesNotContain(".-"));
  }

  @Test
  void another_deployment_cannot_join_a_test_by_naming_its_run() {
    assertThat(TestNetwork.owner("dr-a", "uid")).isNotEqualTo(TestNetwork.owner("dr-b", "uid"));
  }
}
