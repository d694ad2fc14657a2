package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyWarningsTest {

  private static final Instant NOW = Instant.parse("2027-01-09T03:00:00Z");
  private static final String VMI = "VirtualMachineInstance";

  private final List<JsonNode> events = new ArrayList<>();
  private final List<JsonNode> vms = new ArrayList<>();
  private final List<JsonNode> pods = new ArrayList<>();
  private final CopyWarnings warnings = new CopyWarnings(events, vms, pods);

  @Test
  void a_crash_loop_keeps_each_of_its_causes_once_and_nothing_of_other_vms() {
    for (int round = 0; round < 10; round++) {
      event(round * 10 + 2, VMI, "web", "Stopped", "The VirtualMachineInstance crashed.");
      event(round * 10 + 1, VMI, "web", "SyncFailed", "LibvirtError:\nno such device");
      event(round * 10, "Pod", "virt-launcher-web-abcd" + round, "FailedMount", "timed out");
    }
    event(200, VMI, "web", "Created", "defined").put("type", "Normal");
    event(200, VMI, "web-2", "SyncFailed", "another VM");
    event(200, "Pod", "virt-launcher-web-2-abcde", "Failed", "another VM");
    event(200, "PersistentVolumeClaim", "web", "Failed", "another VM");

    assertThat(warnings.of("web"))
        .containsExactly(
            "Pod FailedMount: timed out",
            VMI + " SyncFailed: LibvirtError: no such device",
            VMI + " Stopped: The VirtualMachineInstance crashed.");
  }

  @Test
  void only_the_last_are_kept_and_each_is_cut() {
    IntStream.range(0, 50).forEach(i -> event(i, VMI, "web", "R" + i, "x".repeat(5000)));
    event(0, "Pod", "virt-launcher-web-abcde", "FailedScheduling", "no node")
        .putNull("lastTimestamp")
        .put("eventTime", "2027-01-09T03:10:00.123456Z");

    assertThat(warnings.of("web"))
        .hasSize(Machine.MAX_WARNINGS)
        .allMatch(one -> one.length() <= Machine.MAX_WARNING_LENGTH)
        .endsWith("Pod FailedScheduling: no node")
        .anyMatch(one -> one.contains("R49"));
  }

  @Test
  void the_pod_of_a_vm_with_a_long_name_is_found() {
    String vm = "a".repeat(60);
    event(0, "Pod", "virt-launcher-" + "a".repeat(44) + "bcd12", "Failed", "no image");
    assertThat(warnings.of(vm)).containsExactly("Pod Failed: no image");
  }

  @Test
  void the_objects_tell_what_no_event_does() throws JsonProcessingException {
    pods.add(
        json(
            """
            {'metadata':{'name':'virt-launcher-web-abcde'},'status':{'containerStatuses':[
              {'name':'log','state':{'terminated':{'exitCode':0}}},
              {'name':'compute','state':{'terminated':{'exitCode':137,'reason':'OOMKilled'}}}]}}
            """));
    vms.add(
        json(
            """
            {'metadata':{'name':'web'},'status':{'conditions':[
              {'type':'Ready','status':'False','reason':'VMINotExists','message':'no VMI'},
              {'type':'Failure','status':'True','reason':'FailedCreate','message':'quota'}]}}
            """));

    assertThat(warnings.of("web"))
        .containsExactly(
            "Pod OOMKilled: container compute exited with code 137",
            "VirtualMachine FailedCreate: quota");
  }

  @Test
  void a_failed_test_keeps_them_for_the_copies_that_were_created_and_did_not_pass() {
    CloneNames names = new CloneNames("-1");
    List<Machine> machines = new ArrayList<>();
    for (String state : List.of("Failed", "Running", "Verified", "Waiting")) {
      event(0, VMI, names.of(state), "Unhealthy", "not ready");
      machines.add(
          TestFailoverStatusMachineBuilder.builder()
              .name(state)
              .state(state)
              .since(state.equals("Waiting") ? null : NOW)
              .seconds(1L)
              .agent(true)
              .build());
    }
    TestFailoverStatus running = TestFailoverStatus.NONE.with(machines);
    TestFailoverStatus failed = TestFailoverPolicy.refused(running, "timed out", NOW);

    assertThat(CopyWarnings.areWanted(failed)).isTrue();
    assertThat(CopyWarnings.areWanted(running)).isFalse();
    assertThat(CopyWarnings.areWanted(TestFailoverPolicy.notBegun(running, "", NOW))).isFalse();
    assertThat(warnings.addTo(failed, names).virtualMachines())
        .filteredOn(machine -> machine.warnings() != null)
        .extracting(Machine::name)
        .containsExactly("Failed", "Running");
  }

  private ObjectNode event(int second, String kind, String name, String reason, String message) {
    ObjectNode event = ResourceJson.mapper().createObjectNode();
    event.putObject("involvedObject").put("kind", kind).put("name", name);
    event.put("type", "Warning").put("reason", reason).put("message", message);
    events.add(event.put("lastTimestamp", NOW.plusSeconds(second).toString()));
    return event;
  }

  private static JsonNode json(String text) throws JsonProcessingException {
    return ResourceJson.mapper().readTree(text.replace('\'', '"'));
  }
}
