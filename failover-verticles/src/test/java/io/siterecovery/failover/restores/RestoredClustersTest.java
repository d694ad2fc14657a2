package io.siterecovery.failover.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.CollectionKey;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoredClustersTest {

  private static final ResourceKind KIND = ResourceKind.VIRTUAL_MACHINE;
  private static final FactKey VM = new FactKey("east", KIND.qualified(), "shop", "vm");
  private static final CollectionKey VMS =
      new CollectionKey(VM.cluster(), VM.kind(), VM.namespace());

  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);
  private final InMemoryCluster cluster = new InMemoryCluster("east");
  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private final RestoredClusters restores =
      new RestoredClusters(SampleServices.of(view, cluster, new Decisions.Core(), time));

  @Test
  void a_lower_version_counts_if_the_api_server_has_it() {
    view.apply(VM, vm("20"));
    stored("10");
    view.apply(VM, vm("10"));
    assertThat(known()).contains("10");
    view.apply(VM, vm("11"));
    assertThat(known()).contains("11");
  }

  @Test
  void a_late_record_does_not_count() {
    stored("20");
    view.apply(VM, vm("20"));
    view.apply(VM, vm("10"));
    assertThat(known()).contains("20");
  }

  @Test
  void a_write_that_no_watch_has_reported_is_reverted_too() {
    view.apply(VM, vm("10"));
    view.patched(VM, vm("20"));
    stored("10");
    listedAgain();
    assertThat(known()).contains("10");
  }

  @Test
  void a_write_stays_while_its_watch_is_only_late() {
    view.apply(VM, vm("10"));
    view.patched(VM, vm("20"));
    stored("20");
    listedAgain();
    assertThat(known()).contains("20");
  }

  @Test
  void an_object_that_was_created_after_the_snapshot_is_forgotten() {
    view.applyResponse(VM, vm("20"));
    listedAgain();
    assertThat(known()).isEmpty();
  }

  @Test
  void an_object_that_was_deleted_after_the_snapshot_is_back() {
    view.apply(VM, vm("10"));
    view.deleted(VM);
    stored("10");
    listedAgain();
    assertThat(known()).contains("10");
  }

  @Test
  void a_deleted_object_stays_deleted_while_its_watch_is_only_late() {
    view.apply(VM, vm("10"));
    view.deleted(VM);
    listedAgain();
    assertThat(known()).isEmpty();
  }

  @Test
  void facts_that_arrive_during_the_list_are_kept() {
    view.apply(VM, vm("20"));
    view.apply(VM, vm("10"));
    var asked = view.overtaken(VMS).getFirst();
    view.patched(VM, vm("30"));
    view.rewind(asked);
    assertThat(view.get(VM)).contains(vm("30"));
  }

  @Test
  void ordinary_writes_cost_no_list_and_no_memory() {
    view.apply(VM, vm("10"));
    view.patched(VM, vm("12"));
    view.apply(VM, vm("11"));
    view.apply(VM, vm("12"));
    view.apply(VM, vm("13"));
    view.patched(VM, vm("13"));
    listedAgain();
    assertThat(changes).noneMatch(Change.Overtaken.class::isInstance);
    assertThat(view.overtaken(VMS)).isEmpty();
  }

  private void stored(String version) {
    GenericKubernetesResource object =
        ResponseFacts.object(KIND, VM.namespace(), VM.name(), Map.of(), Map.of());
    cluster.create(KIND, object).result().getMetadata().setResourceVersion(version);
  }

  private void listedAgain() {
    view.apply(
        FactKey.reachability(VM.cluster()),
        new ReachabilityFact(true, true, Instant.EPOCH, "site", ""));
  }

  /** The version in the view, after all work is done. */
  private Optional<String> known() {
    restores.changed(new ChangeBatch(false, changes, List.of(), List.of()));
    changes.clear();
    time.pass(Duration.ofSeconds(1));
    return view.get(VM).map(Facts::meta).map(ObjectMeta::resourceVersion);
  }

  private static VirtualMachineFact vm(String version) {
    ObjectMeta meta = new ObjectMeta("u", version, 1, Instant.EPOCH, null, Map.of());
    return new VirtualMachineFact(meta, true, null, List.of(), List.of(), null, null);
  }
}
