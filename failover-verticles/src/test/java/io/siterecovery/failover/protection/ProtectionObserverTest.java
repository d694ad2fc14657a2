package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProtectionObserverTest {

  private final TenantView view = new TenantView(_ -> {});

  /** Other requests wait while the VM of this one is starting. */
  @Test
  void a_vm_that_has_run_once_and_ended_is_not_starting() {
    assertThat(isStarting("Always", "Starting")).isTrue();
    assertThat(isStarting("Once", "Starting")).isTrue();
    assertThat(isStarting("Once", "Stopped")).isFalse();
    assertThat(isStarting("RerunOnFailure", "Stopped")).isFalse();
    assertThat(isStarting("Halted", "Stopped")).isFalse();
  }

  @Test
  void a_vm_from_which_a_disk_was_removed_still_uses_its_frontends() {
    List<Volume> disks = List.of(switched("root"), switched("logs"));
    assertThat(ProtectionObserver.use(Set.of("root-drbd"), disks)).isEqualTo(Use.FRONTEND);
    assertThat(ProtectionObserver.use(Set.of("root-drbd", "logs"), disks)).isEqualTo(Use.MIXED);
  }

  @Test
  void no_vm_is_put_on_drbd_until_the_deployment_has_passed_its_preflight() {
    DeploymentServices services = services();
    Tenant tenant = services.tenant();
    view.apply(
        new FactKey(
            FactKey.QUORUM,
            ResourceKind.PROTECTION_ZONE.qualified(),
            tenant.namespace(),
            tenant.name()),
        resource(JsonNodeFactory.instance.objectNode().put("phase", "Observing")));
    ProtectionObserver observer = new ProtectionObserver(services.ports(), view, services.views());
    assertThat(new EligibilityFacts(services.ports(), view, observer).preflightWaits(request()))
        .get()
        .asString()
        .contains("has not passed its preflight");
  }

  private static Volume switched(String claim) {
    Replica replica =
        new Replica("east", true, Optional.empty(), DrbdVolumeStatus.NONE, true, "", List.of());
    return new Volume(
        new ProtectionRequestStatus.Disk(claim, claim, claim + "-drbd"), replica, replica);
  }

  private boolean isStarting(String strategy, String shown) {
    view.apply(new FactKey("east", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "db"), null);
    view.apply(
        new FactKey("east", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "db"),
        new VirtualMachineFact(meta(), null, strategy, List.of(), List.of(), shown, null));
    DeploymentServices services = services();
    return new ProtectionObserver(services.ports(), view, services.views()).isStarting(request());
  }

  private DeploymentServices services() {
    return SampleServices.of(
        view,
        SampleServices.answering(KubernetesApi.class, (_, _) -> null),
        new Decisions.Core(),
        new ManualTime(Instant.EPOCH));
  }

  private static ObservedRequest request() {
    return new ObservedRequest(
        "order",
        resource(JsonNodeFactory.instance.objectNode()),
        new ProtectionRequestSpec("db", "shop", "east"),
        ProtectionRequestStatus.NONE);
  }

  private static CustomResourceFact resource(JsonNode status) {
    return new CustomResourceFact(meta(), List.of(), JsonNodeFactory.instance.objectNode(), status);
  }

  private static ObjectMeta meta() {
    return new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of());
  }
}
