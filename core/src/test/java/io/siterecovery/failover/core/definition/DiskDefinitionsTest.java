package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** PersistentVolumes and their PVCs. */
class DiskDefinitionsTest extends DefinitionScene {

  private static final String VOLUME =
      """
      metadata: {name: pvc-1, uid: u1, resourceVersion: "7"}
      spec:
        persistentVolumeReclaimPolicy: Retain
        claimRef: {namespace: shop, name: web-disk, uid: c1}
        csi: {driver: linstor.csi.linbit.com, volumeHandle: pvc-1}
      """;

  private static final String CLAIM_OF_A_DISK =
      "{metadata: {name: d, namespace: shop, uid: u1}, spec: {volumeName: v,"
          + " resources: {requests: {storage: 1Gi}}}}";

  @Test
  void data_is_retained_at_its_source_before_it_is_named_elsewhere() throws Exception {
    String deleting = VOLUME.replace("Retain", "Delete");
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME, deleting, null))
        .isInstanceOfSatisfying(
            Step.Retain.class,
            retain ->
                assertThat(retain.patch())
                    .hasToString(
                        "{\"metadata\":{\"resourceVersion\":\"7\",\"annotations\":"
                            + "{\"siterecovery.trilio.io/reclaim-policy\":\"Delete\"}},\"spec\":"
                            + "{\"persistentVolumeReclaimPolicy\":\"Retain\"}}"));
  }

  @Test
  void a_volume_of_that_name_with_other_data_is_never_changed() throws Exception {
    ObjectNode other = (ObjectNode) yaml(VOLUME.replace("volumeHandle: pvc-1", "volumeHandle: x"));
    other.withObject("/metadata/annotations").put("siterecovery.trilio.io/copy-of", "u1");
    SyncProblem problem = reported(mending, ResourceKind.PERSISTENT_VOLUME, VOLUME, other);
    assertThat(problem).isInstanceOf(SyncProblem.Conflict.class);
    assertThat(problem.prevents()).isTrue();
  }

  @Test
  void a_storage_class_has_its_name_of_the_other_site() throws Exception {
    DefinitionPolicy policy =
        new DefinitionPolicy(
            DIRECTION,
            CLAIM,
            true,
            new Adaptation(Map.of("a", "b"), Map.of()),
            StandbyEdits.WHILE_STANDBY);
    String claim =
        "{metadata: {name: d, namespace: shop}, spec: {storageClassName: a, volumeName: v}}";
    assertThat(step(policy, ResourceKind.PERSISTENT_VOLUME_CLAIM, claim, null))
        .isInstanceOfSatisfying(
            Step.Create.class,
            create ->
                assertThat(create.copy().at("/spec/storageClassName").asText()).isEqualTo("b"));
  }

  @Test
  void a_pv_reserved_for_a_deleted_pvc_is_freed() throws Exception {
    ObjectNode found = copy(VOLUME);
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME, VOLUME, found))
        .isInstanceOf(Step.Nothing.class);
    found.putObject("status").put("phase", "Released");
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME, VOLUME, found))
        .isInstanceOfSatisfying(
            Step.Update.class,
            repair -> {
              assertThat(repair.late()).isTrue();
              assertThat(repair.patch())
                  .hasToString(
                      "{\"metadata\":{\"resourceVersion\":\"9\"},"
                          + "\"spec\":{\"claimRef\":{\"uid\":null,"
                          + "\"resourceVersion\":null}}}");
            });
    found.withObject("/metadata/annotations").removeAll();
    assertThat(reported(mending, ResourceKind.PERSISTENT_VOLUME, VOLUME, found).prevents())
        .as("a stranger's")
        .isTrue();
  }

  @Test
  void a_pvc_is_not_synced_until_it_is_bound() throws Exception {
    String unbound = CLAIM_OF_A_DISK.replace("volumeName: v", "volumeName: ''");
    SyncProblem problem = reported(mending, ResourceKind.PERSISTENT_VOLUME_CLAIM, unbound, null);
    assertThat(SyncResult.described(problem)).endsWith("is not synced until it is bound on here");
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME_CLAIM, CLAIM_OF_A_DISK, null))
        .isInstanceOf(Step.Create.class);
  }

  @Test
  void an_unused_copy_with_an_immutable_difference_is_created_again() throws Exception {
    ResourceKind kind = ResourceKind.PERSISTENT_VOLUME_CLAIM;
    String grown = CLAIM_OF_A_DISK.replace("1Gi", "2Gi");
    ObjectNode found = copy(CLAIM_OF_A_DISK);
    found.withObject("/spec").remove("volumeName");
    found.putObject("status").put("phase", "Pending");
    assertThat(step(mending, kind, grown, found))
        .isInstanceOfSatisfying(
            Step.Recreate.class, remake -> assertThat(remake.resourceVersion()).isEqualTo("9"));
    assertThat(reported(reporting, kind, grown, found)).isInstanceOf(SyncProblem.Drifted.class);

    found.withObject("/status").put("phase", "Lost");
    assertThat(step(mending, kind, CLAIM_OF_A_DISK, found)).isInstanceOf(Step.Recreate.class);

    found.withObject("/spec").put("volumeName", "v");
    found.withObject("/status").put("phase", "Bound");
    assertThat(step(mending, kind, grown, found)).isInstanceOf(Step.Update.class);
  }

  @Test
  void a_copy_that_leads_to_the_disk_before_is_made_again_for_the_one_of_now() throws Exception {
    ObjectNode found = bound(copy(CLAIM_OF_A_DISK), "old");
    assertThat(disk(mending, CLAIM_OF_A_DISK, found, new Backing.Other("")))
        .isInstanceOfSatisfying(
            Step.Recreate.class, remake -> assertThat(remake.resourceVersion()).isEqualTo("9"));
    assertThat(disk(mending, CLAIM_OF_A_DISK, found, new Backing.Alias("old")))
        .as("the same volume by another name")
        .isInstanceOf(Step.Nothing.class);
    assertThat(disk(mending, CLAIM_OF_A_DISK, bound(found, "v"), Backing.PLAIN))
        .isInstanceOf(Step.Nothing.class);
  }

  @Test
  void while_a_copy_leads_to_the_disk_before_no_vm_starts_from_it() throws Exception {
    ObjectNode copy = bound(copy(CLAIM_OF_A_DISK), "old");
    ObjectNode theirs = copy.deepCopy();
    theirs.withObject("/metadata/annotations").removeAll();
    ObjectNode imported = theirs.deepCopy();
    imported
        .withArray("/metadata/ownerReferences")
        .addObject()
        .put("kind", "DataVolume")
        .put("name", "root");
    String unbound = CLAIM_OF_A_DISK.replace("volumeName: v", "volumeName: ''");
    Backing.Other used = new Backing.Other("it is replaced when no VM uses it there");
    Backing.Other free = new Backing.Other("");
    Map.of(
            "it is replaced when no VM uses it there",
            disk(mending, CLAIM_OF_A_DISK, copy, used),
            "the group's driftPolicy is Report",
            disk(reporting, CLAIM_OF_A_DISK, copy, free),
            "it is not managed by Site Recovery: delete it on there; it is then recreated automatically",
            disk(mending, CLAIM_OF_A_DISK, theirs, free),
            "it is not managed by Site Recovery: on there, remove root from spec.dataVolumeTemplates of its VM"
                + " and delete the DataVolume; the PVC is then recreated automatically",
            disk(mending, CLAIM_OF_A_DISK, imported, free),
            "it is synced once the source is bound",
            disk(mending, unbound, copy, Backing.PLAIN))
        .forEach((why, step) ->
            assertThat(step)
                .isInstanceOfSatisfying(
                    Step.Report.class,
                    tell -> {
                      assertThat(tell.problem().prevents()).isTrue();
                      assertThat(SyncResult.described(tell.problem()))
                          .contains("refers to volume old on there")
                          .endsWith(why);
                    }));
  }

  @Test
  void an_unbound_copy_without_a_volume_name_gets_one() throws Exception {
    ObjectNode found = copy(CLAIM_OF_A_DISK);
    found.withObject("/spec").remove("volumeName");
    found.putObject("status").put("phase", "Pending");
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME_CLAIM, CLAIM_OF_A_DISK, found))
        .isInstanceOfSatisfying(
            Step.Update.class,
            repair -> assertThat(repair.patch().at("/spec")).hasToString("{\"volumeName\":\"v\"}"));
    found.withObject("/metadata/annotations").removeAll();
    assertThat(step(mending, ResourceKind.PERSISTENT_VOLUME_CLAIM, CLAIM_OF_A_DISK, found))
        .as("somebody's own is bound to the volume that is kept for it")
        .isInstanceOf(Step.Nothing.class);
  }

  @Test
  void a_copy_of_a_volume_that_its_source_gave_up_goes_once_nothing_is_bound_to_it()
      throws Exception {
    ObjectNode volume = copy(VOLUME);
    volume.putObject("status").put("phase", "Bound");
    assertThat(outdated(mending, volume)).isInstanceOf(Step.Nothing.class);
    volume.withObject("/status").put("phase", "Released");
    assertThat(outdated(mending, volume)).isEqualTo(new Step.Discard("9"));
    assertThat(outdated(reporting, volume)).isInstanceOf(Step.Nothing.class);
    volume.withObject("/spec").put("persistentVolumeReclaimPolicy", "Delete");
    assertThat(outdated(mending, volume)).as("with its data").isInstanceOf(Step.Nothing.class);
    volume.withObject("/spec").put("persistentVolumeReclaimPolicy", "Retain");
    volume.withObject("/metadata/annotations").removeAll();
    assertThat(outdated(mending, volume)).as("a stranger's").isInstanceOf(Step.Nothing.class);
  }

  @Test
  void former_tpm_state_goes_if_the_source_had_its_volume_or_it_is_a_copy() throws Exception {
    ObjectNode copy = copy(CLAIM_OF_A_DISK);
    ObjectNode own = copy.deepCopy();
    own.withObject("/metadata/annotations").removeAll();
    assertThat(state(mending, copy, false)).isEqualTo(new Step.Discard("9"));
    assertThat(state(mending, own, true)).isEqualTo(new Step.Discard("9"));
    Map.of(
            "it may be the only copy of that state",
            state(mending, own, false),
            "the group's driftPolicy is Report",
            state(reporting, own, true))
        .forEach((why, step) ->
            assertThat(step)
                .isInstanceOfSatisfying(
                    Step.Report.class,
                    reported -> {
                      assertThat(reported.problem().prevents()).isTrue();
                      assertThat(SyncResult.described(reported.problem()))
                          .contains(
                              "Delete it, or remove its label on that cluster: kubectl label pvc",
                              why);
                    }));
    own.withObject("/metadata").put("deletionTimestamp", "2026-12-21T00:00:00Z");
    assertThat(state(mending, own, false)).isInstanceOf(Step.Nothing.class);
  }

  @Test
  void a_terminating_pvc_is_reported_before_its_vm_stops() throws Exception {
    ObjectNode source = (ObjectNode) yaml(CLAIM_OF_A_DISK);
    source.withObject("/metadata").put("deletionTimestamp", "2026-12-21T00:00:00Z");
    assertThat(
            SyncResult.described(
                reported(
                    mending,
                    ResourceKind.PERSISTENT_VOLUME_CLAIM,
                    source.toString(),
                    copy(CLAIM_OF_A_DISK))))
        .contains("is being deleted on here and will be removed when its VM stops")
        .contains("recreate the PVC with spec.volumeName v");
  }

  @Test
  void a_terminating_pvc_is_synced_since_its_vm_still_writes() throws Exception {
    ObjectNode source = (ObjectNode) yaml(CLAIM_OF_A_DISK);
    source.withObject("/metadata").put("deletionTimestamp", "2026-12-21T00:00:00Z");
    ResourceKind kind = ResourceKind.PERSISTENT_VOLUME_CLAIM;
    assertThat(step(mending, kind, source.toString(), null))
        .isInstanceOfSatisfying(
            Step.Create.class,
            create -> assertThat(DefinitionPolicy.isDeleting(create.copy())).isFalse());
    assertThat(step(mending, kind, source.toString(), bound(copy(CLAIM_OF_A_DISK), "former")))
        .isInstanceOf(Step.Recreate.class);
  }

  private static ObjectNode bound(ObjectNode claim, String volume) {
    claim.withObject("/spec").put("volumeName", volume);
    claim.putObject("status").put("phase", "Bound");
    return claim;
  }

  private static Step disk(
      DefinitionPolicy policy, String source, ObjectNode found, Backing backing)
      throws JsonProcessingException {
    return step(policy, ResourceKind.PERSISTENT_VOLUME_CLAIM, source, found, backing);
  }

  private static Step state(DefinitionPolicy policy, ObjectNode claim, boolean handedOver)
      throws JsonProcessingException {
    return step(
        policy,
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        null,
        claim,
        new Backing.FormerState(handedOver));
  }

  private static Step outdated(DefinitionPolicy policy, ObjectNode found)
      throws JsonProcessingException {
    return step(policy, ResourceKind.PERSISTENT_VOLUME, null, found, new Backing.Outdated());
  }
}
