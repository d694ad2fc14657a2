package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.apply;
import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.tests.platform.TwoSites.Reading;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Facts about the objects of both sites. */
@Tag("watchers")
class WatchersIT extends WatchersScene {

  @Test
  void a_deployment_gets_the_facts_of_its_own_namespaces_and_of_no_others() throws Exception {
    world.deployment("staging", "staging");
    vm("production", "web");
    vm("staging", "test");
    volume("pvc-1", "production");
    volume("pvc-2", "staging");
    attachment("att-1", "pvc-1");
    attachment("att-2", "pvc-2");
    int port = world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    Reading staging = world.read(Topics.clusters("staging"));
    awaitComplete(prod);
    awaitComplete(staging);

    assertThat(prod.latest())
        .containsKeys(
            VM + "web",
            "cluster1/PersistentVolume//pvc-1",
            "cluster1/VolumeAttachment.storage.k8s.io//att-1",
            "quorum/ProtectionZone.siterecovery.trilio.io/dr-prod/prod");
    assertThat(prod.latest().keySet())
        .noneMatch(key -> key.contains("staging") || key.endsWith("-2"));
    assertThat(staging.latest())
        .containsKeys(
            "cluster1/VirtualMachine.kubevirt.io/staging/test",
            "cluster1/PersistentVolume//pvc-2",
            "cluster1/VolumeAttachment.storage.k8s.io//att-2");
    assertThat(staging.latest().keySet())
        .noneMatch(key -> key.contains("production") || key.endsWith("-1"));
    soon().until(() -> answer(port, "/readyz").statusCode() == 200);
    assertThat(answer(port, "/healthz").statusCode()).isEqualTo(200);
    assertThat(answer(port, "/metrics").body())
        .contains("jvm_memory_used_bytes")
        .contains("site_recovery_credential_age_seconds{site=\"dr\",tenant=\"prod\"}")
        .contains("tenant=\"staging\"");

    get(world.onQuorum.delete(ResourceKind.PROTECTION_ZONE, "dr-staging", "staging", null));
    soon().until(() -> !answer(port, "/metrics").body().contains("staging"));
    assertThat(answer(port, "/metrics").body()).contains("tenant=\"prod\"");
  }

  /** Volumes are read once for all deployments, with the client of one of them. */
  @Test
  void a_deployment_that_goes_leaves_the_others_their_volumes() throws Exception {
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    world.deployment("staging", "staging");
    Reading staging = world.read(Topics.clusters("staging"));
    awaitComplete(staging);
    volume("pvc-1", "staging");
    awaitKey(staging, "cluster1/PersistentVolume//pvc-1");

    get(world.onQuorum.delete(ResourceKind.PROTECTION_ZONE, "dr-prod", "prod", null));
    volume("pvc-2", "staging");
    attachment("att-2", "pvc-2");
    awaitKey(staging, "cluster1/PersistentVolume//pvc-2");
    awaitKey(staging, "cluster1/VolumeAttachment.storage.k8s.io//att-2");
    get(world.onPrimary.delete(ResourceKind.PERSISTENT_VOLUME, "", "pvc-1", null));
    soon().until(() -> !staging.latest().containsKey("cluster1/PersistentVolume//pvc-1"));
  }

  /**
   * Volumes are read with the client of another deployment. That must not reveal them to this one.
   */
  @Test
  void without_rights_on_volumes_no_facts_of_volumes_are_published() throws Exception {
    apply(
        world.onPrimary,
        rbac("ClusterRole"),
        "{metadata: {name: limited}, rules: [{apiGroups: ['*'], verbs: ['*'],"
            + " resources: [namespaces, nodes, storageclasses, virtualmachines]}]}");
    apply(
        world.onPrimary,
        rbac("ClusterRoleBinding"),
        "{metadata: {name: limited}, roleRef: {apiGroup: rbac.authorization.k8s.io,"
            + " kind: ClusterRole, name: limited}, subjects: [{kind: Group,"
            + " apiGroup: rbac.authorization.k8s.io, name: limited}]}");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    volume("pvc-1", "production");
    volume("pvc-2", "staging");
    awaitKey(prod, "cluster1/PersistentVolume//pvc-1");

    world.group = "limited";
    world.deployment("staging", "staging");
    Reading staging = world.read(Topics.clusters("staging"));
    soon()
        .until(() ->
            staging.latest().get("cluster1") instanceof ReachabilityFact fact
                && fact.detail().contains("watch interrupted: PersistentVolume"));
    assertThat(staging.latest().keySet()).noneMatch(key -> key.contains("pvc-"));
  }

  /** A site that is not completely listed counts as silent: no VM would be started there. */
  @Test
  void a_site_is_complete_without_the_rights_that_only_aliases_need() throws Exception {
    apply(
        world.onPrimary,
        rbac("ClusterRole"),
        "{metadata: {name: no-aliases}, rules: [{verbs: ['*'], resources: ['*'], apiGroups:"
            + " ['', kubevirt.io, storage.k8s.io, siterecovery.trilio.io]}]}");
    apply(
        world.onPrimary,
        rbac("ClusterRoleBinding"),
        "{metadata: {name: no-aliases}, roleRef: {apiGroup: rbac.authorization.k8s.io,"
            + " kind: ClusterRole, name: no-aliases}, subjects: [{kind: Group,"
            + " apiGroup: rbac.authorization.k8s.io, name: no-aliases}]}");
    world.group = "no-aliases";
    world.deployment("staging", "staging");
    world.startControlPlane();
    Reading staging = world.read(Topics.clusters("staging"));
    soon()
        .until(() ->
            staging.latest().get("cluster1") instanceof ReachabilityFact fact
                && fact.complete()
                && fact.detail().contains("dr.linstor.io"));
  }

  private static ResourceKind rbac(String kind) {
    return new ResourceKind(
        "rbac.authorization.k8s.io",
        "v1",
        kind,
        kind.toLowerCase(java.util.Locale.ROOT) + "s",
        false);
  }

  @Test
  void changes_are_reported_and_what_is_unchanged_is_not() throws Exception {
    vm("production", "web");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    vm("production", "other");
    awaitKey(prod, VM + "other");
    patchVm("web", "café");
    soon().until(() -> wish(prod, "web").equals("café"));
    get(world.onPrimary.delete(ResourceKind.VIRTUAL_MACHINE, "production", "other", null));
    soon().until(() -> !prod.latest().containsKey(VM + "other"));

    int records = prod.all().size();
    world.stopControlPlane();
    world.startControlPlane();
    soon().until(() -> prod.all().size() > records);
    awaitComplete(prod);
    assertThat(prod.all().subList(records, prod.all().size()))
        .allMatch(event -> FactKey.parse(event.key()).isReachability());
  }

  /** An instance that was paused does not know that another one has taken over. */
  @Test
  void facts_that_a_paused_instance_overwrites_are_not_complete_until_they_are_corrected()
      throws Exception {
    vm("production", "web");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    int before = prod.all().size();
    EventHeaders paused =
        new EventHeaders(
            "paused-1",
            EventType.CUSTOM_RESOURCE,
            "/",
            VM + "web",
            Instant.now(),
            "prod",
            1L,
            null,
            -1L);
    get(world.events.writer().publish(Topics.clusters("prod"), VM + "web", null, paused));
    soon().until(() -> prod.all().size() > before + 1 && prod.latest().containsKey(VM + "web"));
    awaitComplete(prod);
    List<ReceivedEvent> after = prod.all().subList(before, prod.all().size());
    assertThat(after.get(1).data())
        .as("first of all, after the old record")
        .isInstanceOfSatisfying(
            ReachabilityFact.class, fact -> assertThat(fact.complete()).isFalse());
  }

  @Test
  void objects_deleted_during_downtime_are_removed_before_facts_are_complete() throws Exception {
    vm("production", "web");
    volume("pvc-1", "production");
    attachment("att-1", "pvc-1");
    volume("pvc-2", "production");
    volume("pvc-3", "production");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    assertThat(prod.latest())
        .containsKeys(
            "cluster1/VolumeAttachment.storage.k8s.io//att-1",
            "cluster1/PersistentVolume//pvc-3",
            "cluster1/PersistentVolume//pvc-2");
    world.stopControlPlane();
    get(world.onPrimary.delete(ResourceKind.VIRTUAL_MACHINE, "production", "web", null));
    get(world.onPrimary.delete(ResourceKind.PERSISTENT_VOLUME, "", "pvc-2", null));
    get(world.onPrimary.delete(ResourceKind.PERSISTENT_VOLUME, "", "pvc-3", null));
    volume("pvc-2", "staging");

    int before = prod.all().size();
    world.startControlPlane();
    soon().until(() -> prod.all().size() > before && complete(prod));
    assertThat(prod.latest())
        .doesNotContainKeys(
            VM + "web", "cluster1/PersistentVolume//pvc-2", "cluster1/PersistentVolume//pvc-3");
    List<String> later =
        prod.all().subList(before, prod.all().size()).stream()
            .map(event -> event.key() + " " + describe(event.data()))
            .toList();
    assertThat(later).contains("cluster1 incomplete");
    assertThat(later.indexOf(VM + "web gone"))
        .isBetween(later.indexOf("cluster1 incomplete"), later.indexOf("cluster1 complete"));
    assertThat(later).noneMatch(line -> line.contains("att-1"));
  }

  @Test
  void an_unreachable_site_is_reported_and_returns_with_its_changes() throws Exception {
    vm("production", "web");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    world.primary.stop();
    soon().until(() -> !reachability(prod, "cluster1").reachable());
    assertThat(reachability(prod, "cluster1").complete()).isFalse();
    assertThat(reachability(prod, "cluster2").reachable()).isTrue();
    assertThat(prod.latest()).containsKey(VM + "web");

    world.primary.expireWatchHistory();
    world.primary.resume();
    awaitComplete(prod);
    patchVm("web", "after");
    soon().until(() -> wish(prod, "web").equals("after"));
  }

  @Test
  void a_deployment_starts_without_its_dead_site() throws Exception {
    world.dr.stop();
    vm("production", "web");
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitKey(prod, VM + "web");
    soon()
        .until(() ->
            prod.latest().containsKey("cluster1")
                && reachability(prod, "cluster1").complete()
                && !reachability(prod, "cluster2").reachable());
    world.dr.resume();
    awaitComplete(prod);
  }

  @Test
  void facts_survive_an_outage_of_the_broker() throws Exception {
    world.startControlPlane();
    Reading prod = world.read(Topics.clusters("prod"));
    awaitComplete(prod);
    world.kafka().stop();
    for (int i = 0; i < 20; i++) {
      vm("production", "vm-" + i);
    }
    for (int i = 0; i < 20; i++) {
      patchVm("vm-" + i, "first");
      patchVm("vm-" + i, "last");
    }
    world.kafka().resume();
    for (int i = 0; i < 20; i++) {
      int n = i;
      soon().until(() -> wish(prod, "vm-" + n).equals("last"));
    }
  }

  @Test
  void an_attachment_is_published_although_its_volume_was_bound_later() throws Exception {
    volume("pvc-1", "staging");
    attachment("at-1", "pvc-1");
    attachment("at-2", "pvc-2");
    world.startControlPlane();
    Reading reading = world.read(Topics.clusters("prod"));
    awaitComplete(reading);
    volume("pvc-2", "production");
    awaitKey(reading, "cluster1/VolumeAttachment.storage.k8s.io//at-2");
    assertThat(reading.all()).noneMatch(event -> event.key().contains("at-1"));
  }

  @Test
  void secrets_are_followed_at_both_sites_from_when_a_vm_names_one() throws Exception {
    apply(
        world.onDr,
        ResourceKind.SECRET,
        "{metadata: {name: users, namespace: production}, stringData: {userdata: x}}");
    vm("production", "web");
    world.startControlPlane();
    Reading reading = world.read(Topics.clusters("prod"));
    awaitComplete(reading);
    apply(
        world.onPrimary,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: db, namespace: production}, spec: {runStrategy: Always, template:"
            + " {spec: {volumes: [{name: i, cloudInitNoCloud: {secretRef: {name:"
            + " users}}}]}}}}");
    awaitKey(reading, "cluster2/Secret/production/users");
    assertThat(reading.all().stream().map(ReceivedEvent::key))
        .containsSubsequence(VM + "db", "cluster2/Secret/production/users");
  }

  private void patchVm(String name, String desired) throws Exception {
    get(
        world.onPrimary.patch(
            ResourceKind.VIRTUAL_MACHINE,
            "production",
            name,
            JsonPatch.create().replace("/spec/runStrategy", desired)));
  }

  private static String wish(Reading reading, String vm) {
    return reading.latest().get(VM + vm) instanceof VirtualMachineFact fact
        ? String.valueOf(fact.runStrategy())
        : "";
  }

  private static String describe(Record data) {
    return switch (data) {
      case null -> "gone";
      case ReachabilityFact fact -> fact.complete() ? "complete" : "incomplete";
      case VolumeAttachmentFact attachment -> "attachment of " + attachment.volume();
      default -> "there";
    };
  }

  private static HttpResponse<String> answer(int port, String path) throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }
}
