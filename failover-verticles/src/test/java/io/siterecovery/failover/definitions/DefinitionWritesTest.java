package io.siterecovery.failover.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DefinitionWritesTest {

  private static final String SERIAL = "/spec/template/spec/domain/firmware/serial";

  private boolean refusesChanges;

  /** A cluster whose KubeVirt gives each new VM a serial number, as versions from 1.9 on do. */
  private final KubernetesApi cluster =
      SampleServices.answering(
          KubernetesApi.class,
          (method, arguments) ->
              switch (method) {
                case "create" -> {
                  var sent = (GenericKubernetesResource) arguments[1];
                  ObjectNode vm = KubernetesJson.tree(sent).deepCopy();
                  yield Future.succeededFuture(KubernetesJson.object(with(vm, "random")));
                }
                case "mergePatch" ->
                    refusesChanges
                        ? Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, "no"))
                        : Future.succeededFuture(KubernetesJson.object(vm()));
                default -> throw new UnsupportedOperationException(method);
              });

  @Test
  void a_guest_without_a_serial_number_gets_none_at_the_other_site() {
    assertThat(created(vm()).at(SERIAL).isMissingNode()).isTrue();
    assertThat(created(with(vm(), "its own")).at(SERIAL).asText()).isNotEmpty();
  }

  @Test
  void a_copy_is_kept_although_its_serial_number_cannot_be_removed() {
    refusesChanges = true;
    assertThat(created(vm()).at(SERIAL).asText()).isEqualTo("random");
  }

  private JsonNode created(ObjectNode copy) {
    Ports ports =
        new Ports(
            SampleTenant.between("east", "west"),
            "us",
            cluster,
            cluster,
            cluster,
            SampleServices.answering(EventWriter.class, (_, _) -> null),
            new ManualTime(Instant.EPOCH));
    return new DefinitionWrites(ports)
        .create(
            new ClusterId("west"), new ObjectRef(ResourceKind.VIRTUAL_MACHINE, "shop", "web"), copy)
        .result();
  }

  private static ObjectNode vm() {
    ObjectNode vm = JsonNodeFactory.instance.objectNode();
    vm.putObject("metadata").put("name", "web").put("namespace", "shop");
    vm.withObject("/spec/template/spec/domain");
    return vm;
  }

  private static ObjectNode with(ObjectNode vm, String serial) {
    ObjectNode firmware = vm.withObject("/spec/template/spec/domain/firmware");
    if (!firmware.has("serial")) {
      firmware.put("serial", serial);
    }
    return vm;
  }
}
