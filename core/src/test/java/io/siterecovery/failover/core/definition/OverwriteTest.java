package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.plan.hook.PrivateCa;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users edit an original at home and its copy at DR, and the sync runs in either direction. */
class OverwriteTest extends DefinitionScene {

  /** What holds for each kind that travels with a VM. */
  abstract class Travelling {
    final ResourceKind kind;
    final String parent;
    final ObjectNode home;
    final ObjectNode dr;

    Travelling(ResourceKind kind, String parent) throws Exception {
      this.kind = kind;
      this.parent = parent;
      home = (ObjectNode) yaml("metadata: {name: web, namespace: shop, uid: u1}");
      edit(home, "old");
      dr = ((Step.Create) step(mending, kind, home.toString(), null)).copy();
      dr.withObject("/metadata").put("uid", "u2");
      annotations(dr).put(ApiGroups.SEAL, "u2");
    }

    @Test
    void each_edit_at_the_active_site_reaches_the_other_one() {
      for (String value : new String[] {"first", "second"}) {
        edit(dr, value);
        assertThat(sync(dr, home)).isEmpty();
        assertThat(value(home)).isEqualTo(value);
      }
      edit(home, "after the failback");
      assertThat(sync(home, dr)).isEmpty();
      assertThat(value(dr)).isEqualTo("after the failback");
    }

    @Test
    void edits_at_both_sites_are_kept_until_a_user_decides_and_the_decision_counts_once() {
      edit(dr, "synced");
      sync(dr, home);
      for (String round : new String[] {"1", "2"}) {
        edit(dr, "at DR " + round);
        edit(home, "at home");
        assertThat(sync(dr, home)).containsInstanceOf(SyncProblem.Contested.class);
        assertThat(sync(home, dr)).containsInstanceOf(SyncProblem.Contested.class);

        annotations(home).put(ApiGroups.ADOPT, "true");
        assertThat(sync(dr, home)).isEmpty();
        assertThat(value(home)).isEqualTo("at DR " + round);
      }
    }

    @Test
    void an_edit_at_dr_that_was_not_synced_before_the_failback_is_no_drift() {
      edit(dr, "new");
      assertThat(sync(home, dr)).containsInstanceOf(SyncProblem.UnsyncedEdit.class);
      assertThat(value(dr)).isEqualTo("new");

      assertThat(sync(home, dr, StandbyEdits.WHILE_STANDBY)).isEmpty();
      assertThat(value(dr)).as("drift is reverted").isEqualTo("old");
    }

    @Test
    void a_git_tool_that_reverts_the_original_does_not_end_the_edit_at_dr() {
      edit(dr, "new");
      sync(dr, home);
      edit(home, "old");

      assertThat(sync(dr, home)).containsInstanceOf(SyncProblem.Contested.class);
      assertThat(sync(home, dr)).containsInstanceOf(SyncProblem.Contested.class);
    }

    @Test
    void a_users_object_with_the_annotations_of_our_copy_is_not_overwritten() {
      dr.withObject("/metadata").put("uid", "u3");
      edit(dr, "the user's");

      assertThat(sync(home, dr, StandbyEdits.WHILE_STANDBY))
          .containsInstanceOf(SyncProblem.Conflict.class);
    }

    void edit(ObjectNode object, String value) {
      object.withObject(parent).put("hostname", value);
    }

    String value(ObjectNode object) {
      return object.at(parent + "/hostname").asText();
    }

    Optional<SyncProblem> sync(ObjectNode active, ObjectNode standby) {
      return sync(active, standby, StandbyEdits.UNKNOWN);
    }

    Step decide(ObjectNode active, ObjectNode standby, StandbyEdits observed) {
      return new DefinitionPolicy(DIRECTION, CLAIM, true, Adaptation.NONE, observed)
          .step(pair(kind), Optional.of(active), Optional.of(standby), Optional.empty());
    }

    Optional<SyncProblem> sync(ObjectNode active, ObjectNode standby, StandbyEdits observed) {
      switch (decide(active, standby, observed)) {
        case Step.Report(var problem) -> {
          return Optional.of(problem);
        }
        case Step.Update update -> merge(standby, update.patch());
        case Step.SyncIfUnused(var update) -> merge(standby, update.patch());
        case Step other -> assertThat(other).isInstanceOf(Step.Nothing.class);
      }
      new Overwrite(kind, active, standby)
          .missingRecord()
          .ifPresent(record -> annotations(standby).put(ApiGroups.LAST_SYNC, record));
      return Optional.empty();
    }
  }

  @Nested
  class Vms extends Travelling {
    Vms() throws Exception {
      super(ResourceKind.VIRTUAL_MACHINE, "/spec/template/spec");
    }

    @Test
    void an_original_that_its_owner_stopped_after_it_was_copied_is_not_edited() throws Exception {
      home.withObject("/spec").put("runStrategy", "Always");
      ObjectNode copy = ((Step.Create) step(mending, kind, home.toString(), null)).copy();
      copy.withObject("/metadata").put("uid", "u2");
      annotations(copy).put(ApiGroups.SEAL, "u2");
      home.withObject("/spec").put("runStrategy", "Halted");

      assertThat(sync(copy, home)).isEmpty();
      assertThat(home.at("/spec/runStrategy").asText()).isEqualTo("Halted");
    }

    @Test
    void fields_that_kubevirt_writes_into_the_original_are_not_an_edit() {
      edit(dr, "first");
      sync(dr, home);
      home.withObject("/spec/template/spec/domain/firmware").put("serial", "1");
      annotations(home).put("example.com/scanned", "today");
      edit(dr, "second");

      assertThat(sync(dr, home)).isEmpty();
    }
  }

  @Nested
  class ConfigMaps extends Travelling {
    ConfigMaps() throws Exception {
      super(ResourceKind.CONFIG_MAP, "/data");
    }
  }

  @Nested
  class Secrets extends Travelling {
    Secrets() throws Exception {
      super(ResourceKind.SECRET, "/data");
    }

    @Test
    void an_edit_of_the_original_alone_stays_and_applies_after_the_failback() {
      edit(home, "rotated");
      assertThat(sync(dr, home).orElseThrow().prevents()).isFalse();

      assertThat(sync(home, dr)).isEmpty();
      assertThat(value(dr)).isEqualTo("rotated");
    }

    @Test
    @Tag("critical")
    void a_routes_certificate_follows_its_original_only_when_it_is_renewed(@TempDir Path folder)
        throws Exception {
      PrivateCa ca = new PrivateCa(folder);
      String first = ca.root("first", 1);
      certify(first);
      sync(home, dr);
      for (int days : new int[] {2, 3}) {
        sync(dr, home);
        certify(ca.root("renewed", days));
        assertThat(ofRoute(reporting)).isInstanceOf(Step.Report.class);
        merge(dr, ((Step.Renew) ofRoute(mending)).patch());
        assertThat(dr.path("data")).isEqualTo(home.path("data"));
      }

      certify(first);
      assertThat(ofRoute(mending).toString()).contains("with the previous version");
    }

    private void certify(String pem) {
      home.withObject("/data")
          .put("tls.crt", Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.UTF_8)));
    }

    private Step ofRoute(DefinitionPolicy policy) {
      DefinitionPair ofVm = pair(kind);
      return policy.step(
          new DefinitionPair(ofVm.id(), "", true, ofVm.here(), ofVm.there()),
          Optional.of(dr),
          Optional.of(home),
          Optional.empty());
    }

    @Test
    void an_edit_by_kubectl_replace_travels_although_it_drops_the_annotations() {
      sync(dr, home);
      dr.withObject("/metadata").remove("annotations");
      edit(dr, "new");

      assertThat(sync(dr, home)).isEmpty();
      assertThat(value(home)).isEqualTo("new");
    }

    @Test
    void other_workloads_at_the_standby_site_keep_what_they_run_with() {
      edit(dr, "new");

      assertThat(decide(dr, home, StandbyEdits.UNKNOWN)).isInstanceOf(Step.SyncIfUnused.class);
      assertThat(decide(home, dr, StandbyEdits.WHILE_STANDBY))
          .isInstanceOf(Step.SyncIfUnused.class);
    }

    @Test
    void an_immutable_original_is_not_deleted_and_the_failback_reports_it() {
      dr.put("immutable", true);
      sync(dr, home);
      edit(dr, "new");

      assertThat(sync(dr, home).orElseThrow())
          .isInstanceOf(SyncProblem.Refused.class)
          .matches(SyncProblem::prevents);
    }

    @Test
    void a_copy_of_an_earlier_release_follows_but_does_not_decide_against_the_original() {
      annotations(dr).retain(ApiGroups.COPY_OF);
      edit(dr, "new");
      assertThat(sync(dr, home)).containsInstanceOf(SyncProblem.Contested.class);
      assertThat(sync(home, dr)).isEmpty();
    }
  }

  private static ObjectNode annotations(ObjectNode object) {
    return object.withObject("/metadata/annotations");
  }

  private static void merge(ObjectNode object, JsonNode patch) {
    for (var field : patch.properties()) {
      if (field.getValue().isNull()) {
        object.remove(field.getKey());
      } else if (field.getValue().isObject()) {
        merge(object.withObjectProperty(field.getKey()), field.getValue());
      } else {
        object.set(field.getKey(), field.getValue());
      }
    }
  }
}
