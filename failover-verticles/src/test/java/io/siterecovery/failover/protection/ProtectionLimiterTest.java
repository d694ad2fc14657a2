package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProtectionLimiterTest {

  private static final Instant NOW = Instant.EPOCH.plusSeconds(100);

  /** The order in which requests are reconciled does not matter. */
  @Test
  void of_fifty_requests_the_four_oldest_are_copied() {
    List<ObservedRequest> all = new ArrayList<>();
    for (int i = 50; i > 0; i--) {
      all.add(request(i, "Validating", null));
    }
    assertThat(
            all.stream()
                .filter(r -> new ProtectionLimiter(all, _ -> false, NOW).copyWaits(r).isEmpty()))
        .extracting(ObservedRequest::name)
        .containsExactlyInAnyOrder("r1", "r2", "r3", "r4");
  }

  @Test
  void a_request_that_failed_or_has_its_copy_holds_up_no_other() {
    List<ObservedRequest> all = new ArrayList<>();
    List.of("Failed", "Protected", "ReadyToActivate", "Activating", "Syncing")
        .forEach(phase -> all.add(request(all.size() + 1, phase, null)));
    ObservedRequest last = request(9, "Validating", null);
    all.add(last);
    assertThat(new ProtectionLimiter(all, _ -> false, NOW).copyWaits(last)).isEmpty();
  }

  @Test
  void vms_are_restarted_one_after_the_other_in_the_order_of_their_requests() {
    ObservedRequest older = request(1, "ReadyToActivate", null);
    ObservedRequest younger = request(2, "ReadyToActivate", null);
    assertThat(waits(older, younger)).isFalse();
    assertThat(waits(younger, older)).isTrue();
    assertThat(waits(older, request(3, "Activating", "CuttingOver"))).isTrue();
  }

  /** If VMs do not start on their new disks, only one may be down. */
  @Test
  void the_next_vm_stays_up_until_the_one_before_runs() {
    ObservedRequest next = request(1, "ReadyToActivate", null);
    ObservedRequest starting = request(3, "Activating", "StartingVM");
    assertThat(new ProtectionLimiter(List.of(starting), _ -> true, NOW).restartWaits(next))
        .hasValueSatisfying(words -> assertThat(words).contains("r3"));
    assertThat(new ProtectionLimiter(List.of(starting), _ -> false, NOW).restartWaits(next))
        .isEmpty();
    ProtectionLimiter gone =
        new ProtectionLimiter(List.of(request(3, "Protected", "Removing")), _ -> true, NOW);
    assertThat(gone.restartWaits(next)).isPresent();
    assertThat(
            new ProtectionLimiter(gone.requests(), _ -> true, NOW.plusSeconds(600))
                .restartWaits(next))
        .as("its volumes at a lost cluster may keep it for days")
        .isEmpty();
  }

  @Test
  void vms_that_are_not_protected_any_more_are_restarted_one_after_the_other_too() {
    ObservedRequest own = deleted(request(2, "Protected", null));
    assertThat(waits(own, deleted(request(1, "Protected", null)))).isFalse();
    assertThat(waits(own, deleted(request(3, "Protected", "Releasing")))).isTrue();
    assertThat(waits(own, request(3, "Activating", "StoppingVM"))).isTrue();
    assertThat(
            waits(
                request(4, "ReadyToActivate", null), deleted(request(5, "Protected", "Returning"))))
        .isTrue();
  }

  /** A VM of a lost cluster stays down until the cluster returns. */
  @Test
  void a_vm_does_not_wait_for_one_of_the_other_cluster() {
    ObservedRequest own = deleted(at("cluster2", request(2, "Protected", null)));
    assertThat(waits(own, at("cluster1", request(1, "Protected", "Releasing")))).isFalse();
    assertThat(waits(own, at("cluster2", request(1, "Protected", "Releasing")))).isTrue();
  }

  /** Both decisions are being written, and the view shows neither of them. */
  @Test
  void two_requests_that_are_ready_at_once_do_not_both_stop_their_vms() {
    List<ObservedRequest> stored = new ArrayList<>();
    RestartLock lock = new RestartLock();
    ObservedRequest younger = request(2, "ReadyToActivate", null);
    ObservedRequest older = request(1, "ReadyToActivate", null);
    boolean first =
        lock.tryStore(
            () -> !waits(younger, stored.toArray(ObservedRequest[]::new)),
            () -> {
              assertThat(lock.tryStore(() -> true, () -> stored.add(older))).isFalse();
              stored.add(request(2, "Activating", "StoppingVM"));
            });
    assertThat(first).isTrue();
    assertThat(
            lock.tryStore(
                () -> !waits(older, stored.toArray(ObservedRequest[]::new)),
                () -> stored.add(older)))
        .isFalse();
    assertThat(stored).hasSize(1);
  }

  /** For example, a request with a wrong cluster must not keep the correct one from the VM. */
  @Test
  void a_vm_is_left_to_the_request_that_has_begun_or_else_to_the_older_one() {
    ObservedRequest refused = named("first", request(1, "Failed", null));
    ObservedRequest older = named("first", request(1, "Validating", null));
    ObservedRequest younger = named("second", request(2, "Validating", null));
    ObservedRequest begun = begun(younger);
    assertThat(younger.yieldsTo(refused)).isFalse();
    assertThat(younger.yieldsTo(older)).isTrue();
    assertThat(older.yieldsTo(younger)).isFalse();
    assertThat(refused.yieldsTo(begun)).isTrue();
    assertThat(begun.yieldsTo(begun)).isFalse();
  }

  /** The same event made both refused requests possible. */
  @Test
  void of_two_requests_that_have_begun_at_once_the_older_one_goes_on() {
    ObservedRequest older = begun(named("first", request(1, "CreatingDRBD", null)));
    ObservedRequest younger = begun(named("second", request(2, "CreatingDRBD", null)));
    assertThat(older.yieldsTo(younger)).isFalse();
    assertThat(younger.yieldsTo(older)).isTrue();
    assertThat(older.yieldsTo(begun(named("second", request(2, "Syncing", null)))))
        .as("it has DRBDVolumes")
        .isTrue();
  }

  private static ObservedRequest begun(ObservedRequest request) {
    return new ObservedRequest(
        request.name(),
        request.fact(),
        request.spec(),
        request.status().withDisks(List.of(new Disk("root", "root", null))));
  }

  private static ObservedRequest named(String name, ObservedRequest request) {
    return new ObservedRequest(
        name, request.fact(), new ProtectionRequestSpec("vm", "ns", "cluster1"), request.status());
  }

  private static boolean waits(ObservedRequest own, ObservedRequest... others) {
    return new ProtectionLimiter(List.of(others), _ -> false, NOW).restartWaits(own).isPresent();
  }

  private static ObservedRequest at(String cluster, ObservedRequest request) {
    return new ObservedRequest(
        request.name(), request.fact(), request.spec(), request.status().at(cluster));
  }

  private static ObservedRequest deleted(ObservedRequest request) {
    ObjectMeta meta = request.fact().meta();
    return new ObservedRequest(
        request.name(),
        new CustomResourceFact(
            new ObjectMeta(meta.uid(), "2", 2, meta.createdAt(), meta.createdAt(), Map.of()),
            List.of(),
            request.fact().spec(),
            request.fact().status()),
        request.spec(),
        request.status());
  }

  private static ObservedRequest request(int age, String phase, @Nullable String step) {
    String name = "r" + age;
    Instant created = Instant.EPOCH.plusSeconds(age);
    return new ObservedRequest(
        name,
        new CustomResourceFact(
            new ObjectMeta(name, "1", 1, created, null, Map.of()),
            List.of(),
            JsonNodeFactory.instance.objectNode(),
            JsonNodeFactory.instance.objectNode()),
        new ProtectionRequestSpec(name, "ns", "cluster1"),
        ProtectionRequestStatus.NONE.in(phase, step, "", created));
  }
}
