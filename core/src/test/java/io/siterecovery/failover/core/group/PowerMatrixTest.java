package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each run strategy with each form of disk in each kind of move. */
class PowerMatrixTest extends GroupScene {

  private static final List<String> POWERS =
      List.of("running", "Always", "Manual", "RerunOnFailure", "Once");

  enum DiskForm {
    CLAIM("persistentVolumeClaim", "claimName", ""),
    DATA_VOLUME("dataVolume", "name", ""),
    HOT_PLUGGED("persistentVolumeClaim", "claimName", ""),
    TPM("persistentVolumeClaim", "claimName", "/devices/tpm"),
    SHARED("persistentVolumeClaim", "claimName", "");

    private final String source;
    private final String name;
    private final String state;

    DiskForm(String source, String name, String state) {
      this.source = source;
      this.name = name;
      this.state = state;
    }
  }

  enum Move {
    PLANNED,
    EMERGENCY,
    UNDONE
  }

  static Stream<Arguments> all() {
    return inEachMove(POWERS);
  }

  private static Stream<Arguments> inEachMove(List<String> powers) {
    return powers.stream()
        .flatMap(power -> Stream.of(DiskForm.values()).map(disk -> List.of(power, disk)))
        .flatMap(
            vm -> Stream.of(Move.values()).map(move -> Arguments.of(vm.get(0), vm.get(1), move)));
  }

  @ParameterizedTest(name = "{0} {1} {2}")
  @MethodSource("all")
  void each_vm_ends_as_it_was(String power, DiskForm disk, Move move) {
    ObjectNode original = vm(power, disk);
    Machine source = new Machine(original.deepCopy(), true);
    Machine target =
        new Machine(
            DefinitionCopy.of(ResourceKind.VIRTUAL_MACHINE, original, Adaptation.NONE), false);
    Machine end = move == Move.UNDONE ? source : target;
    if (move != Move.EMERGENCY) {
      source.patch(Power.STOP);
      assertThat(source.runs).isFalse();
    }
    end.holdRunning();
    if (move == Move.EMERGENCY) {
      source.patch(Power.STOP);
    }

    assertThat(end.runs).isTrue();
    assertThat(end.power()).isEqualTo(new Machine(original, true).power());
    assertThat(claims(end.vm)).isEqualTo(claims(original));
    assertThat(end.vm.at("/spec/template/spec/domain"))
        .isEqualTo(original.at("/spec/template/spec/domain"));
    assertThat(Stream.of(source, target).filter(m -> m.runs)).containsExactly(end);
  }

  static Stream<Arguments> off() {
    return inEachMove(List.of("Halted", "Manual", "RerunOnFailure"));
  }

  /** For groups whose owners switch the VMs. */
  @ParameterizedTest(name = "{0} {1} {2}")
  @MethodSource("off")
  void a_vm_that_is_off_ends_off(String power, DiskForm disk, Move move) {
    ObjectNode original = vm(power, disk);
    ObjectNode copy = DefinitionCopy.of(ResourceKind.VIRTUAL_MACHINE, original, Adaptation.NONE);
    assertThat(copy.at("/spec/runStrategy").asText()).isEqualTo("Halted");
    assertThat(copy.at("/metadata/annotations").path(ApiGroups.RUN_STRATEGY).asText("Halted"))
        .isEqualTo(power);
    assertThat(claims(copy)).isEqualTo(claims(original));

    vmPower = "Owner";
    settled();
    source.down().runStrategy = power;
    source.printableStatus = "Stopped";
    target.down().runStrategy = "Halted";
    assertThat(actions())
        .as("noted on both sites")
        .hasSize(2)
        .allMatch(e -> ((PatchVm) e).power() == Power.KEPT_OFF);
    source.recordedPower = "off";
    target.recordedPower = "off";
    if (move != Move.EMERGENCY) {
      moving(FailoverStep.STOPPING_VMS);
      source.marked(CLOSED).fenced(CLOSED);
      actions().forEach(effect -> source.apply((PatchVm) effect));
    }
    operation = Optional.empty();
    ownership =
        Optional.of(
            switch (move) {
              case PLANNED -> CLOSED.grant(TARGET);
              case EMERGENCY -> AT_SOURCE.grant(TARGET);
              case UNDONE -> CLOSED.grant(source.cluster);
            });
    source.fencedBy = Optional.empty();
    target.fencedBy = Optional.empty();
    assertThat(actions())
        .noneMatch(e -> e instanceof PatchVm patch && patch.power() == Power.START);
  }

  private static ObjectNode vm(String power, DiskForm disk) {
    ObjectNode vm = JsonNodeFactory.instance.objectNode();
    vm.putObject("metadata").put("name", "vm").put("namespace", "default");
    ObjectNode spec = vm.putObject("spec");
    if (power.equals("running")) {
      spec.put("running", true);
    } else {
      spec.put("runStrategy", power);
    }
    ObjectNode guest = spec.putObject("template").putObject("spec");
    ObjectNode device = guest.withObject("/domain/devices").putArray("disks").addObject();
    device.put("name", "root");
    if (disk == DiskForm.SHARED) {
      device.put("shareable", true);
    }
    if (!disk.state.isEmpty()) {
      guest.withObject("/domain" + disk.state).put("persistent", true);
    }
    ObjectNode volume = guest.putArray("volumes").addObject().put("name", "root");
    ObjectNode source = volume.putObject(disk.source).put(disk.name, "vm-disk");
    if (disk == DiskForm.HOT_PLUGGED) {
      source.put("hotpluggable", true);
    }
    return vm;
  }

  private static List<String> claims(JsonNode vm) {
    return Stream.of("/persistentVolumeClaim/claimName", "/dataVolume/name")
        .map(at -> vm.at("/spec/template/spec/volumes/0" + at).asText())
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** A VM with the behaviour of KubeVirt. */
  private static final class Machine {

    private final ObjectNode vm;
    private boolean runs;

    Machine(ObjectNode vm, boolean runs) {
      this.vm = vm;
      this.runs = runs;
    }

    /** Keeps the VM running, like GroupPolicy at the active site. */
    void holdRunning() {
      for (int reconciles = 0; reconciles < 4; reconciles++) {
        if (PowerSwitch.isOff(member())) {
          patch(Power.START);
        } else if (PowerSwitch.isStarted(member())) {
          patch(Power.AS_BEFORE);
        }
      }
    }

    void patch(Power power) {
      ObjectNode patch = JsonNodeFactory.instance.objectNode();
      PowerSwitch.write(patch, fact(), power);
      merge(vm, patch);
      JsonNode running = vm.at("/spec/running");
      runs =
          switch (running.asText(vm.at("/spec/runStrategy").asText())) {
            case "true", "Always", "RerunOnFailure", "Once" -> true;
            case "false", "Halted" -> false;
            case "Manual" -> runs;
            default -> throw new AssertionError(vm.toString());
          };
    }

    String power() {
      return vm.at("/spec/running").asText() + vm.at("/spec/runStrategy").asText();
    }

    private VirtualMachineFact fact() {
      Map<String, String> annotations = new HashMap<>();
      vm.at("/metadata/annotations")
          .properties()
          .forEach(
              annotation -> annotations.put(annotation.getKey(), annotation.getValue().asText()));
      JsonNode running = vm.at("/spec/running");
      return new VirtualMachineFact(
          meta(annotations),
          running.isMissingNode() ? null : running.asBoolean(),
          vm.at("/spec").has("runStrategy") ? vm.at("/spec/runStrategy").asText() : null,
          List.of("vm-disk"),
          List.of(),
          null,
          null);
    }

    private Member member() {
      return new Member(
          "vm",
          Optional.of(fact()),
          runs
              ? Optional.of(
                  new VirtualMachineInstanceFact(
                      meta(Map.of()),
                      "Running",
                      "n1",
                      true,
                      null,
                      null,
                      null,
                      null,
                      null,
                      null,
                      null,
                      null))
              : Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty());
    }

    private static ObjectMeta meta(Map<String, String> annotations) {
      return new ObjectMeta("uid", "5", 1, Fixtures.NOW, null, annotations);
    }

    private static void merge(ObjectNode into, ObjectNode patch) {
      for (Map.Entry<String, JsonNode> change : patch.properties()) {
        if (change.getValue() instanceof ObjectNode inner) {
          merge(into.withObject("/" + change.getKey()), inner);
        } else if (change.getValue().isNull()) {
          into.remove(change.getKey());
        } else {
          into.set(change.getKey(), change.getValue());
        }
      }
    }
  }
}
