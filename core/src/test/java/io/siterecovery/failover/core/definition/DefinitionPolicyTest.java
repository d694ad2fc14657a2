package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Tolerations;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects of all kinds except disks, which {@link DiskDefinitionsTest} covers. */
class DefinitionPolicyTest extends DefinitionScene {

  private static final String VM =
      """
      metadata: {name: web, namespace: shop, uid: u1, resourceVersion: "7"}
      spec: {runStrategy: Always, template: {spec: {domain: {memory: {guest: 4Gi}}}}}
      """;

  @Test
  void a_missing_vm_is_created_halted_and_with_the_fencing_token() throws Exception {
    Step step = step(mending, ResourceKind.VIRTUAL_MACHINE, VM, null);
    assertThat(step).isInstanceOf(Step.Create.class);
    ObjectNode copy = ((Step.Create) step).copy();
    assertThat(copy.at("/spec/runStrategy").asText()).isEqualTo("Halted");
    assertThat(copy.at("/metadata/annotations/siterecovery.trilio.io~1claim").asText())
        .isEqualTo("prod/shop.web/4/2");
    assertThat(copy.at("/metadata/annotations/siterecovery.trilio.io~1copy-of").asText())
        .isEqualTo("u1");
  }

  @Test
  void an_equal_object_is_left_alone_regardless_of_creator_and_power_state() throws Exception {
    ObjectNode found = (ObjectNode) yaml(VM);
    found.withObject("/metadata").put("uid", "u2");
    assertThat(step(mending, ResourceKind.VIRTUAL_MACHINE, VM, found))
        .isInstanceOf(Step.Nothing.class);
  }

  @Test
  void drift_of_a_copy_is_corrected_by_path_except_its_power_state() throws Exception {
    Step step = step(mending, ResourceKind.VIRTUAL_MACHINE, VM, drifted("copy-of", "u1"));
    String copied = DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, yaml(VM));
    assertThat(step)
        .isInstanceOfSatisfying(
            Step.Update.class,
            update -> {
              assertThat(update.late()).isFalse();
              assertThat(update.differences())
                  .containsExactly("spec.template.spec.domain.memory.guest is 2Gi instead of 4Gi");
              assertThat(withoutRecord(update))
                  .hasToString(
                      "{\"spec\":{\"template\":{\"spec\":{\"domain\":{\"memory\":"
                          + "{\"guest\":\"4Gi\"}}}}},\"metadata\":"
                          + "{\"resourceVersion\":\"9\",\"annotations\":"
                          + "{\"siterecovery.trilio.io/copied-spec\":\""
                          + copied
                          + "\"}}}");
            });
  }

  @Test
  void drift_is_only_reported_with_drift_policy_report() throws Exception {
    assertThat(reported(reporting, ResourceKind.VIRTUAL_MACHINE, VM, drifted("copy-of", "u1")))
        .isInstanceOf(SyncProblem.Drifted.class);
  }

  @Test
  void a_foreign_object_is_a_conflict_until_it_is_adopted() throws Exception {
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, VM, drifted("backup", "daily")))
        .isInstanceOf(SyncProblem.Conflict.class);
    assertThat(step(mending, ResourceKind.VIRTUAL_MACHINE, VM, drifted("adopt", "true")))
        .isInstanceOf(Step.Update.class);
  }

  @Test
  void a_vm_of_that_name_without_the_disks_is_not_to_be_started() throws Exception {
    String disk = "volumes: [{name: root, persistentVolumeClaim: {claimName: d}}]";
    String vm = VM.replace("{domain:", "{" + disk + ", domain:");
    ObjectNode theirs = drifted("backup", "daily");
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, vm, theirs).prevents()).isTrue();
    theirs
        .withObject("/spec/template/spec")
        .putArray("volumes")
        .addObject()
        .putObject("dataVolume")
        .put("name", "d");
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, vm, theirs).prevents()).isFalse();
  }

  @Test
  void the_original_follows_the_copy_once_the_copy_is_what_runs() throws Exception {
    ObjectNode copy = (ObjectNode) yaml(VM);
    copy.withObject("/metadata/annotations").put("siterecovery.trilio.io/copy-of", "u9");
    ObjectNode original = drifted("backup", "daily");
    original.withObject("/metadata").put("uid", "u9");
    assertThat(
            mending.step(
                pair(ResourceKind.VIRTUAL_MACHINE),
                Optional.of(copy),
                Optional.of(original),
                Optional.empty()))
        .isInstanceOf(Step.Update.class);
  }

  @Test
  void the_template_of_a_disk_that_was_removed_at_the_other_site_goes_too() throws Exception {
    String volumes = "/spec/template/spec/volumes";
    ObjectNode copy = copy(VM);
    ObjectNode original = copy.deepCopy();
    original.withObject("/metadata").put("uid", "u1").remove("annotations");
    ArrayNode templates = original.withObject("/spec").putArray("dataVolumeTemplates");
    for (String disk : List.of("first", "second")) {
      templates.addObject().putObject("metadata").put("name", disk);
      original
          .withArray(volumes)
          .addObject()
          .put("name", disk)
          .putObject("dataVolume")
          .put("name", disk);
    }
    copy.withArray(volumes)
        .addObject()
        .put("name", "first")
        .putObject("persistentVolumeClaim")
        .put("claimName", "first");
    assertThat(
            mending.step(
                pair(ResourceKind.VIRTUAL_MACHINE),
                Optional.of(copy),
                Optional.of(original),
                Optional.empty()))
        .isInstanceOfSatisfying(
            Step.Update.class,
            update ->
                assertThat(update.patch().at("/spec/dataVolumeTemplates"))
                    .hasToString("[{\"metadata\":{\"name\":\"first\"}}]"));
  }

  @Test
  void a_disk_that_was_added_at_the_other_site_leaves_the_data_volumes_as_they_are()
      throws Exception {
    String root = "{name: root, dataVolume: {name: root}}";
    String logs = "{name: logs, dataVolume: {name: logs, hotpluggable: true}}";
    String added = "{name: added, persistentVolumeClaim: {claimName: added}}";
    ObjectNode original = (ObjectNode) yaml(VM);
    original.withObject("/spec").set("dataVolumeTemplates", yaml("[{metadata: {name: root}}]"));
    original.withArray("/spec/template/spec/volumes").add(yaml(root)).add(yaml(logs));
    ObjectNode copy = runningCopyOf(original);
    copy.withArray("/spec/template/spec/volumes").insert(1, yaml(added));

    assertThat(((Step.Update) returned(copy, original)).patch().path("spec"))
        .isEqualTo(yaml("template: {spec: {volumes: [%s, %s, %s]}}".formatted(root, added, logs)));
  }

  @Test
  void a_data_volume_that_was_edited_at_the_other_site_gets_the_edit() throws Exception {
    String volumes = "/spec/template/spec/volumes";
    ObjectNode original = (ObjectNode) yaml(VM);
    for (String disk : List.of("a", "b", "c")) {
      original.withArray(volumes).add(yaml("{name: %s, dataVolume: {name: %1$s}}".formatted(disk)));
    }
    ObjectNode copy = runningCopyOf(original);
    copy.withObject(volumes + "/0/persistentVolumeClaim").put("hotpluggable", true);
    copy.withObject(volumes + "/1/persistentVolumeClaim").put("readOnly", true);
    copy.withObject(volumes + "/2/persistentVolumeClaim").put("claimName", "restored");

    assertThat(((Step.Update) returned(copy, original)).patch().at(volumes))
        .isEqualTo(
            yaml(
                """
                - {name: a, dataVolume: {name: a, hotpluggable: true}}
                - {name: b, persistentVolumeClaim: {claimName: b, readOnly: true}}
                - {name: c, persistentVolumeClaim: {claimName: restored}}
                """));
  }

  @Test
  void removing_the_last_annotation_of_a_template_leaves_that_of_kubevirt() throws Exception {
    ObjectNode original = (ObjectNode) yaml(VM);
    original
        .withObject("/spec/template/metadata/annotations")
        .put("kubevirt.io/pci-topology-version", "v3")
        .put("note", "old");
    ObjectNode copy = runningCopyOf(original);
    copy.withObject("/spec/template/metadata").remove("annotations");

    assertThat(((Step.Update) returned(copy, original)).patch().at("/spec/template/metadata"))
        .isEqualTo(yaml("annotations: {note: null}"));
  }

  @Test
  void the_tolerations_of_a_failover_stay_with_the_copy() throws Exception {
    String tolerations = "/spec/template/spec/tolerations";
    ObjectNode original = (ObjectNode) yaml(VM);
    ObjectNode copy = runningCopyOf(original);
    copy.withArray(tolerations).addAll(Tolerations.with(copy, Tolerations.DRBD_TAINTS));
    assertThat(returned(copy, original)).isInstanceOf(Step.Nothing.class);

    copy.withArray(tolerations).add(yaml("{key: gpu, operator: Exists}"));
    assertThat(((Step.Update) returned(copy, original)).patch().at(tolerations))
        .isEqualTo(yaml("[{key: gpu, operator: Exists}]"));
  }

  private static ObjectNode runningCopyOf(ObjectNode original) throws Exception {
    return copy(
        DefinitionCopy.of(ResourceKind.VIRTUAL_MACHINE, original, DefinitionCopy.Adaptation.NONE)
            .toString());
  }

  @Test
  void a_copy_of_an_earlier_release_does_not_fix_the_disks_of_its_original() throws Exception {
    String volumes = "/spec/template/spec/volumes";
    ObjectNode copy = copy(VM);
    ObjectNode original = copy.deepCopy();
    original.withObject("/metadata").put("uid", "u1").remove("annotations");
    original
        .withArray(volumes)
        .addObject()
        .put("name", "added")
        .putObject("dataVolume")
        .put("name", "added")
        .put("hotpluggable", true);
    copy.withArray(volumes)
        .addObject()
        .put("name", "added")
        .putObject("persistentVolumeClaim")
        .put("claimName", "added");
    assertThat(returned(copy, original)).isInstanceOf(Step.Nothing.class);
  }

  @Test
  void an_original_that_was_also_changed_is_kept_until_a_user_decides() throws Exception {
    ObjectNode original = drifted("backup", "daily");
    original.withObject("/metadata").put("uid", "u9");
    ObjectNode copy = (ObjectNode) yaml(VM);
    ObjectNode annotations = copy.withObject("/metadata/annotations");
    annotations.put(ApiGroups.COPY_OF, "u9").put(ApiGroups.COPIED_SPEC, "of something else");
    assertThat(returned(copy, original))
        .isInstanceOfSatisfying(
            Step.Report.class,
            tell -> {
              assertThat(tell.problem().prevents()).isTrue();
              assertThat(SyncResult.described(tell.problem()))
                  .startsWith("VirtualMachine web was changed at both sites")
                  .contains("guest is 2Gi instead of 4Gi");
            });

    ObjectNode decided = original.deepCopy();
    decided.withObject("/metadata/annotations").put(ApiGroups.ADOPT, "true");
    assertThat(returned(copy, decided)).isInstanceOf(Step.Update.class);

    annotations.put(
        ApiGroups.COPIED_SPEC, DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, original));
    assertThat(returned(copy, original))
        .as("only the copy was changed")
        .isInstanceOfSatisfying(
            Step.Update.class,
            update ->
                assertThat(withoutRecord(update).at("/metadata/annotations"))
                    .isEqualTo(
                        new ObjectMapper()
                            .createObjectNode()
                            .put(
                                ApiGroups.CARRIED_SPEC,
                                annotations.path(ApiGroups.COPIED_SPEC).asText())));
  }

  @Test
  void an_original_that_differs_only_in_its_power_state_and_our_marks_is_no_conflict()
      throws Exception {
    ObjectNode original = (ObjectNode) yaml(VM);
    ObjectNode copy = copy(VM);
    copy.withObject("/metadata/annotations")
        .put(ApiGroups.COPIED_SPEC, DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, original));
    copy.withObject("/spec/template/spec/domain/memory").put("guest", "8Gi");
    original.withObject("/spec").put("runStrategy", "Halted");
    original.withObject("/metadata/annotations").put(ApiGroups.RUN_STRATEGY, "Halted");
    assertThat(returned(copy, original)).isInstanceOf(Step.Update.class);
  }

  @Test
  void a_cluster_wide_instance_type_or_preference_is_neither_created_nor_changed()
      throws Exception {
    JsonNode source = yaml("{metadata: {name: large, uid: u1}, spec: {cpu: {guest: 8}}}");
    JsonNode earlierCopy =
        yaml(
            "{metadata: {name: large, uid: u2, annotations: {%s: u1, %s: u2}}, spec: {cpu: {guest: 4}}}"
                .formatted(ApiGroups.COPY_OF, ApiGroups.SEAL));
    for (ResourceKind kind :
        List.of(ResourceKind.CLUSTER_INSTANCETYPE, ResourceKind.CLUSTER_PREFERENCE)) {
      DefinitionPair any = pair(kind);
      var id = new DefinitionPair.ObjectRef(kind, "", "large");
      var needed = new DefinitionPair(id, "web", false, any.here(), any.there());

      assertThat(mending.step(needed, Optional.of(source), Optional.empty(), Optional.empty()))
          .isInstanceOfSatisfying(
              Step.Report.class, report -> assertThat(report.problem().prevents()).isTrue());
      assertThat(
              mending.step(needed, Optional.of(source), Optional.of(earlierCopy), Optional.empty()))
          .isInstanceOf(Step.Nothing.class);
    }
  }

  /** {@link OverwriteTest} covers the record of the sync. */
  private static JsonNode withoutRecord(Step.Update update) {
    ObjectNode patch = update.patch().deepCopy();
    patch.withObject("/metadata/annotations").remove(ApiGroups.LAST_SYNC);
    return patch;
  }

  private Step returned(ObjectNode copy, ObjectNode original) {
    return mending.step(
        pair(ResourceKind.VIRTUAL_MACHINE),
        Optional.of(copy),
        Optional.of(original),
        Optional.empty());
  }

  @Test
  void an_object_with_a_newer_token_is_untouched_and_another_groups_is_reported() throws Exception {
    ObjectNode later = drifted("copy-of", "u1");
    later
        .withObject("/metadata/annotations")
        .put("siterecovery.trilio.io/claim", "prod/shop.web/5/1");
    assertThat(step(mending, ResourceKind.VIRTUAL_MACHINE, VM, later))
        .isInstanceOf(Step.Superseded.class);
    later
        .withObject("/metadata/annotations")
        .put("siterecovery.trilio.io/claim", "prod/shop.other/1/1");
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, VM, later))
        .isInstanceOfSatisfying(
            SyncProblem.Missing.class, taken -> assertThat(taken.prevents()).isTrue());
  }

  @Test
  void the_sync_waits_for_a_copy_that_is_being_deleted() throws Exception {
    ObjectNode old = drifted("copy-of", "u1");
    old.withObject("/metadata").put("deletionTimestamp", "2026-12-21T00:00:00Z");
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, VM, old))
        .isInstanceOfSatisfying(
            SyncProblem.Missing.class,
            missing -> assertThat(missing.prevents() && missing.isTerminating()).isTrue());
  }

  @Test
  void mutations_by_the_cluster_are_recorded_and_reported() throws Exception {
    ObjectNode found = drifted("copy-of", "u1");
    found.withObject("/spec/template/spec/nodeSelector").put("site", "b");
    Step.Update update = (Step.Update) asMade(found);
    assertThat(update.patch().properties()).as("nothing else is written").hasSize(1);
    JsonNode changes = update.patch().at("/metadata/annotations").path(ApiGroups.SITE_CHANGES);
    assertThat(changes.asText()).contains("\"nodeSelector\":{\"site\":\"b\"}");
    update
        .patch()
        .at("/metadata/annotations")
        .properties()
        .forEach(recorded ->
            found.withObject("/metadata/annotations").set(recorded.getKey(), recorded.getValue()));
    assertThat(asMade(found))
        .isInstanceOfSatisfying(
            Step.Report.class,
            tell -> assertThat(tell.problem()).isInstanceOf(SyncProblem.Adapted.class));
    assertThat(reported(mending, ResourceKind.VIRTUAL_MACHINE, VM, found))
        .as("also after a restart")
        .isInstanceOf(SyncProblem.Adapted.class);
    assertThat(step(mending, ResourceKind.VIRTUAL_MACHINE, VM.replace("4Gi", "8Gi"), found))
        .as("the source has changed")
        .isInstanceOf(Step.Update.class);
  }

  private Step asMade(ObjectNode found) throws JsonProcessingException {
    return mending.step(
        pair(ResourceKind.VIRTUAL_MACHINE),
        Optional.of(yaml(VM)),
        Optional.of(found),
        Optional.of(DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, found)));
  }

  @Test
  void mutations_by_the_copys_site_are_not_synced_back() throws Exception {
    ObjectNode original = (ObjectNode) yaml(VM);
    original.withObject("/metadata").put("uid", "u9");
    ObjectNode copy = (ObjectNode) yaml(VM);
    ObjectNode guest = copy.withObject("/spec/template/spec");
    guest.withObject("nodeSelector").put("site", "b");
    guest.withObject("/domain/memory").put("guest", "2Gi");
    copy.withObject("/metadata/annotations")
        .put(ApiGroups.COPY_OF, "u9")
        .put(
            ApiGroups.SITE_CHANGES,
            "{\"spec\":{\"template\":{\"spec\":{\"nodeSelector\":{\"site\":\"b\"},"
                + "\"domain\":{\"memory\":{\"guest\":\"2Gi\"}}}}}}");
    assertThat(returned(copy, original)).isInstanceOf(Step.Nothing.class);
    guest.withObject("/domain/memory").put("guest", "6Gi");
    assertThat(returned(copy, original))
        .as("a user has changed the VM there")
        .isInstanceOfSatisfying(
            Step.Update.class,
            update ->
                assertThat(update.differences())
                    .containsExactly(
                        "spec.template.spec.domain.memory.guest is 4Gi instead of 6Gi"));
  }

  @Test
  void a_tool_that_removes_disks_from_a_copy_prevents_a_failover() throws Exception {
    String disk = "volumes: [{name: root, persistentVolumeClaim: {claimName: d}}]";
    String vm = VM.replace("{domain:", "{" + disk + ", domain:");
    ObjectNode found = drifted("copy-of", "u1");
    var update = (Step.Update) step(mending, ResourceKind.VIRTUAL_MACHINE, vm, found);
    var id = pair(ResourceKind.VIRTUAL_MACHINE).id();
    SyncProblem problem = mending.changedBack(id, yaml(vm), found, update);
    assertThat(problem.prevents()).isTrue();
    assertThat(SyncResult.described(problem))
        .startsWith("VirtualMachine web is reverted by another tool")
        .contains("volumes");
    assertThat(mending.changedBack(id, yaml(VM), found, update).prevents()).isFalse();
    String digest = DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, found);
    assertThat(
            mending.step(
                pair(ResourceKind.VIRTUAL_MACHINE),
                Optional.of(yaml(vm)),
                Optional.of(found),
                Optional.of(digest)))
        .as("also if our write is not repeated")
        .isInstanceOfSatisfying(
            Step.Report.class, tell -> assertThat(tell.problem().prevents()).isTrue());
  }

  @Test
  void the_copy_of_a_stopped_vm_gets_the_uuid_of_its_source() throws Exception {
    String uuid = "/spec/template/spec/domain/firmware/uuid";
    Step off = step(mending, ResourceKind.VIRTUAL_MACHINE, VM, null);
    assertThat(((Step.Create) off).copy().at(uuid).asText()).hasSize(36);
    Step up = step(mending, ResourceKind.VIRTUAL_MACHINE, VM + "status: {created: true}", null);
    assertThat(((Step.Create) up).copy().at(uuid).isMissingNode())
        .as("its guest tells the UUID")
        .isTrue();
  }

  @Test
  void a_guest_that_is_off_keeps_the_identity_that_its_copy_has() throws Exception {
    ObjectNode found = (ObjectNode) yaml(VM);
    found.withObject("/metadata/annotations").put("siterecovery.trilio.io/copy-of", "u1");
    found.withObject("/spec/template/spec/domain/firmware").put("uuid", "its-own");
    assertThat(step(mending, ResourceKind.VIRTUAL_MACHINE, VM, found))
        .isInstanceOf(Step.Nothing.class);
  }

  @Test
  void resources_that_cannot_be_synced_are_reported_by_name() throws Exception {
    assertThat(SyncResult.described(reported(mending, ResourceKind.SECRET, null, null)))
        .isEqualTo("Secret web does not exist on here");
    DefinitionPair secret = pair(ResourceKind.SECRET);
    DefinitionPair optional =
        new DefinitionPair(secret.id(), secret.vm(), true, Stamp.ABSENT, Stamp.ABSENT);
    assertThat(mending.step(optional, Optional.empty(), Optional.empty(), Optional.empty()))
        .as("the VM runs without it")
        .isInstanceOf(Step.Nothing.class);
    String token =
        "{metadata: {name: t, namespace: shop}, type: kubernetes.io/service-account-token}";
    assertThat(SyncResult.described(reported(mending, ResourceKind.SECRET, token, null)))
        .isEqualTo(
            "Secret web is not synced: it contains a token that is valid only on its own cluster");
    String gold = "{metadata: {name: web}, value: 1000}";
    SyncProblem priority = reported(mending, ResourceKind.PRIORITY_CLASS, gold, null);
    assertThat(priority.prevents()).isTrue();
    assertThat(SyncResult.described(priority)).startsWith("PriorityClass web is not synced");
    assertThat(step(mending, ResourceKind.PRIORITY_CLASS, gold, yaml(gold)))
        .isInstanceOf(Step.Nothing.class);
    assertThat(
            SyncResult.described(
                reported(mending, ResourceKind.SECRET, null, drifted("copy-of", "u"))))
        .isEqualTo("Secret web was deleted on here; the copy on there is kept");
  }

  @Test
  void an_original_that_cannot_be_changed_is_its_owners_to_delete() throws Exception {
    ObjectNode source = copy("{metadata: {name: s, namespace: shop}, data: {a: Yg==}}");
    ObjectNode found =
        (ObjectNode)
            yaml(
                "{metadata: {name: s, namespace: shop, uid: u1, annotations:"
                    + " {siterecovery.trilio.io/adopt: 'true'}}, immutable: true,"
                    + " data: {a: Yw==}}");
    Step step =
        mending.step(
            pair(ResourceKind.SECRET), Optional.of(source), Optional.of(found), Optional.empty());
    assertThat(step)
        .isInstanceOfSatisfying(
            Step.Report.class,
            tell ->
                assertThat(SyncResult.described(tell.problem()))
                    .endsWith("delete it on there; it is then recreated automatically"));
  }

  @Test
  void configuration_that_was_there_first_or_is_right_at_its_site_stays_as_it_is()
      throws Exception {
    for (String mark :
        List.of("copy-of: u9, X/seal: u1", "copy-of: u9, X/site-specific: 'true'", "")) {
      String notes = mark.isEmpty() ? "" : "X/" + mark;
      JsonNode found =
          yaml(
              "{metadata: {name: s, namespace: shop, uid: u1, annotations: {%s}}, data: {a: Yw==}}"
                  .formatted(notes)
                  .replace("X/", "siterecovery.trilio.io/"));
      Step step =
          mending.step(
              pair(ResourceKind.CONFIG_MAP),
              Optional.of(copy("{metadata: {name: s, namespace: shop}, data: {a: Yg==}}")),
              Optional.of(found),
              Optional.empty());
      if (mark.isEmpty()) {
        assertThat(((Step.Report) step).problem())
            .as("the original, and no record says which of the two was edited")
            .isInstanceOf(SyncProblem.Contested.class);
      } else {
        assertThat(step)
            .isInstanceOf(mark.contains("specific") ? Step.Nothing.class : Step.Update.class);
      }
    }
  }

  @Test
  void labels_of_what_was_there_first_are_its_sites_own_but_not_the_device_of_a_network()
      throws Exception {
    String object = "{metadata: {name: s, namespace: shop, %s}, spec: {cpu: {guest: 1}}}";
    String version = "labels: {common-instancetypes-version: v1.%d}";
    assertThat(compared(ResourceKind.INSTANCETYPE, object, version))
        .isInstanceOf(Step.Nothing.class);
    assertThat(
            compared(
                ResourceKind.CLUSTER_PREFERENCE,
                "{metadata: {name: s}, spec: {cpu: {preferredCPUTopology: %s}}}",
                "cores%d"))
        .as("another version of KubeVirt")
        .isInstanceOf(Step.Nothing.class);
    String device = "annotations: {k8s.v1.cni.cncf.io/resourceName: vf%d}";
    assertThat(compared(ResourceKind.NETWORK_ATTACHMENT, object, device))
        .isInstanceOf(Step.Report.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name: kube-root-ca.crt",
        "name: ca, labels: {config.openshift.io/inject-trusted-cabundle: 'true'}",
        "name: ca, annotations: {service.beta.openshift.io/inject-cabundle: 'true'}"
      })
  void each_cluster_has_its_own_authorities(String metadata) throws Exception {
    assertThat(
            compared(
                ResourceKind.CONFIG_MAP,
                "{metadata: {" + metadata + "}, data: {ca.crt: %s}}",
                "of-%d"))
        .isInstanceOf(Step.Nothing.class);
  }

  /** Both sites had one of their own before. */
  private Step compared(ResourceKind kind, String object, String differs) throws Exception {
    return mending.step(
        pair(kind),
        Optional.of(yaml(object.formatted(differs.formatted(1)))),
        Optional.of(yaml(object.formatted(differs.formatted(2)))),
        Optional.empty());
  }

  private static ObjectNode drifted(String annotation, String value)
      throws JsonProcessingException {
    ObjectNode found = (ObjectNode) yaml(VM.replace("4Gi", "2Gi"));
    found.withObject("/metadata").put("uid", "u2").put("resourceVersion", "9");
    found.withObject("/metadata/annotations").put("siterecovery.trilio.io/" + annotation, value);
    return found;
  }
}
