package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.Fixtures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectedVmTest {

  /**
   * Columns: the status that KubeVirt shows, whether the VM runs, and its strategy after the
   * exchange of its disks.
   */
  @ParameterizedTest
  @CsvSource({
    "Always, Running, true, Always",
    "Once, Running, true, Once",
    "Once, Stopped, false, Halted",
    "RerunOnFailure, Running, true, RerunOnFailure",
    "RerunOnFailure, Stopped, false, Halted",
    "Manual, Stopped, false, Manual",
  })
  void a_vm_is_on_or_off_as_before_when_its_disks_were_exchanged(
      String strategy, String shown, boolean runs, String after) {
    Map<String, String> annotations = new HashMap<>();
    String halted =
        applied(vm(strategy, shown, runs, annotations).stopped(), strategy, annotations);
    assertThat(halted).isEqualTo("Halted");
    ProtectedVm off = vm(halted, "Stopped", false, annotations);
    assertThat(off.shouldRun()).isEqualTo(runs);
    assertThat(applied(off.startedAsBefore(), halted, annotations)).isEqualTo(after);
  }

  private static String applied(
      ObjectNode patch, String strategy, Map<String, String> annotations) {
    for (Map.Entry<String, JsonNode> annotation : patch.at("/metadata/annotations").properties()) {
      if (annotation.getValue().isNull()) {
        annotations.remove(annotation.getKey());
      } else {
        annotations.put(annotation.getKey(), annotation.getValue().asText());
      }
    }
    return patch.at("/spec/runStrategy").asText(strategy);
  }

  private static ProtectedVm vm(
      String strategy, @Nullable String shown, boolean runs, Map<String, String> annotations) {
    ObjectMeta meta = new ObjectMeta("u", "5", 1, Fixtures.NOW, null, Map.copyOf(annotations));
    return new ProtectedVm(
        JsonNodeFactory.instance.objectNode(),
        new VirtualMachineFact(meta, null, strategy, List.of(), List.of(), shown, null),
        runs);
  }
}
