package io.siterecovery.failover.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.RequestPolicy.Step;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestPolicyTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final ObjectRef REQUEST =
      new ObjectRef("cluster1", ResourceKind.FAILOVER, "production", "fo");
  private static final ObjectRef OPERATION =
      new ObjectRef("quorum", ResourceKind.FAILOVER, "dr-prod", "cluster1.production.fo");
  private static final String RUNNING = "{\"step\": \"StoppingVMs\"}";
  private static final String ENDED = "{\"state\": \"Failed\", \"operation\": {\"group\": \"g\"}}";
  private static final String NONE = "{}";

  @Test
  void a_request_is_held_and_then_becomes_an_operation_once() {
    assertThat(step(request(NONE), null)).isInstanceOf(Step.AddFinalizer.class);
    assertThat(step(held(request(NONE)), null))
        .isInstanceOfSatisfying(
            Step.Create.class,
            m -> {
              assertThat(m.at()).isEqualTo(OPERATION);
              assertThat(m.annotations())
                  .containsEntry(ApiGroups.ORIGIN, "cluster1/production/fo")
                  .containsEntry(ApiGroups.ORIGIN_UID, "request");
            });
    assertThat(step(request("{\"state\": \"Failed\"}"), null)).isEqualTo(new Step.Nothing());
    assertThat(
            RequestPolicy.request(
                REQUEST, request(NONE), OPERATION, Optional.empty(), false, Duration.ZERO))
        .isEqualTo(new Step.Nothing());
  }

  @Test
  void a_request_moves_a_group_of_its_own_namespace_and_no_other() {
    CustomResourceFact own = naming("production");
    assertThat(step(held(own), null)).isInstanceOf(Step.Create.class);
    assertThat(step(naming("payroll"), null))
        .isInstanceOfSatisfying(
            Step.Refuse.class,
            r -> {
              assertThat(r.reason()).isEqualTo("OtherNamespace");
              assertThat(r.message()).contains("create it in payroll", "dr-prod");
            });
    assertThat(step(naming("dr-prod"), null)).isInstanceOf(Step.Refuse.class);
  }

  private static CustomResourceFact naming(String namespace) {
    CustomResourceFact request = request(NONE);
    return new CustomResourceFact(
        request.meta(),
        request.finalizers(),
        json("{\"protectionGroupNamespace\": \"" + namespace + "\"}"),
        request.status());
  }

  @Test
  void a_request_restored_from_a_backup_without_its_status_is_not_new() {
    CustomResourceFact restored =
        fact("request", List.of(), null, NONE, false, Map.of(ApiGroups.TAKEN_ON, "before"));
    assertThat(step(restored, null))
        .isInstanceOfSatisfying(
            Step.Refuse.class,
            r -> assertThat(r.message()).contains("create a new Failover", "restored"));
    CustomResourceFact own =
        fact("request", List.of(), null, NONE, false, Map.of(ApiGroups.TAKEN_ON, "request"));
    assertThat(step(own, null)).isInstanceOf(Step.AddFinalizer.class);
  }

  @Test
  void a_reported_result_stays_when_a_backup_restores_the_operation() {
    String reported = "{\"state\": \"Completed\", \"finishedAt\": \"2026-01-01T00:00:00Z\"}";
    String refused = reported.replace("Completed", "Failed").replace("2026-01-01", "2026-01-02");
    assertThat(step(request(reported), operation(refused))).isEqualTo(new Step.Nothing());
    assertThat(step(held(request(reported)), operation(refused)))
        .isInstanceOf(Step.RemoveFinalizer.class);
    assertThat(step(request(reported), operation(NONE))).isEqualTo(new Step.Nothing());
    assertThat(step(request(reported), operation(reported)))
        .as("the same end, with what was cleared away since")
        .isInstanceOf(Step.Mirror.class);
  }

  @Test
  void a_request_whose_operation_was_deleted_is_not_made_again() {
    assertThat(step(request("{\"observedGeneration\": 1, \"phase\": \"Pending\"}"), null))
        .isInstanceOfSatisfying(
            Step.Refuse.class, r -> assertThat(r.reason()).isEqualTo("Cancelled"));
  }

  @Test
  void a_request_whose_operation_could_not_have_its_name_is_refused() {
    assertThat(named(233)).isInstanceOf(Step.AddFinalizer.class);
    assertThat(named(234))
        .isInstanceOfSatisfying(
            Step.Refuse.class, r -> assertThat(r.message()).endsWith("at most 233 characters"));
  }

  private static Step named(int length) {
    String name = "n".repeat(length);
    return RequestPolicy.request(
        new ObjectRef(REQUEST.cluster(), REQUEST.kind(), REQUEST.namespace(), name),
        request(NONE),
        new ObjectRef(
            OPERATION.cluster(),
            OPERATION.kind(),
            OPERATION.namespace(),
            REQUEST.cluster() + "." + REQUEST.namespace() + "." + name),
        Optional.empty(),
        true,
        Duration.ZERO);
  }

  @Test
  void an_operation_that_is_made_after_its_request_has_ended_is_too_late() {
    CustomResourceFact late = operation(NONE);
    assertThat(RequestPolicy.isTooLate(late, Optional.of(request("{\"state\": \"Failed\"}"))))
        .isTrue();
    assertThat(RequestPolicy.isTooLate(late, Optional.of(request(NONE)))).isFalse();
    assertThat(RequestPolicy.isTooLate(late, Optional.empty())).isFalse();
  }

  @Test
  void it_is_kept_while_its_operation_runs_and_let_go_when_that_has_ended() {
    CustomResourceFact mirrored = request("{\"step\": \"StoppingVMs\", \"observedGeneration\": 1}");
    assertThat(step(mirrored, operation(RUNNING))).isInstanceOf(Step.AddFinalizer.class);
    assertThat(step(held(mirrored), operation(RUNNING))).isEqualTo(new Step.Nothing());
    assertThat(step(held(mirrored), operation(ENDED))).isInstanceOf(Step.Mirror.class);
    CustomResourceFact reported = request("{\"state\": \"Failed\", \"observedGeneration\": 1}");
    assertThat(step(held(reported), operation(ENDED))).isInstanceOf(Step.RemoveFinalizer.class);
    assertThat(step(reported, operation(ENDED))).isEqualTo(new Step.Nothing());
    assertThat(step(held(reported), null)).isInstanceOf(Step.RemoveFinalizer.class);
  }

  @Test
  void a_mirrored_status_has_the_generation_of_the_request() {
    CustomResourceFact ours =
        operation(
            "{\"state\": \"Failed\", \"observedGeneration\": 9,"
                + " \"conditions\": [{\"type\": \"Progressing\", \"observedGeneration\": 9}]}");
    assertThat(step(held(request(NONE)), ours))
        .isInstanceOfSatisfying(
            Step.Mirror.class,
            m ->
                assertThat(m.status().findValuesAsText("observedGeneration"))
                    .containsExactly("1", "1"));
  }

  @Test
  void an_older_status_does_not_replace_a_later_one() {
    CustomResourceFact reported = request("{\"state\": \"Completed\", \"observedGeneration\": 1}");
    assertThat(step(held(reported), operation(RUNNING))).isEqualTo(new Step.Nothing());
    assertThat(step(request(NONE), operation(RUNNING)))
        .isInstanceOfSatisfying(
            Step.Mirror.class, m -> assertThat(m.resourceVersion()).isEqualTo("7"));
  }

  @Test
  void to_delete_it_or_to_set_cancel_cancels_the_operation_once() {
    CustomResourceFact deleted = deleting(held(request(NONE)));
    assertThat(step(deleted, operation(RUNNING))).isEqualTo(new Step.Cancel(OPERATION, "7"));
    assertThat(step(deleted, cancelled(operation(RUNNING)))).isEqualTo(new Step.Nothing());
    assertThat(step(deleted, operation(ENDED))).isInstanceOf(Step.RemoveFinalizer.class);
    assertThat(step(deleted, null)).isInstanceOf(Step.RemoveFinalizer.class);
    assertThat(step(deleting(request(NONE)), null)).isEqualTo(new Step.Nothing());
    assertThat(step(cancelled(request(NONE)), operation(RUNNING)))
        .isEqualTo(new Step.Cancel(OPERATION, "7"));
  }

  @Test
  void clearing_the_hold_of_a_request_releases_its_operation() {
    CustomResourceFact operation = withHold(operation(RUNNING));
    assertThat(step(held(request(NONE)), operation)).isEqualTo(new Step.Release(OPERATION, "7"));
    assertThat(step(withHold(held(request(NONE))), operation)).isNotInstanceOf(Step.Release.class);
  }

  @Test
  void another_request_of_the_same_name_waits_for_nothing() {
    CustomResourceFact other = fact("another", List.of(), null, NONE, false, Map.of());
    assertThat(step(other, operation(RUNNING)))
        .isInstanceOfSatisfying(
            Step.Refuse.class, r -> assertThat(r.reason()).isEqualTo("NameUsed"));
    assertThat(step(other, operation(ENDED)))
        .isEqualTo(new Step.Delete(OPERATION, "operation", DeletionReason.FAILOVER_RETRIED));
    CustomResourceFact refused =
        fact("another", List.of(), null, "{\"state\": \"Failed\"}", false, Map.of());
    assertThat(step(held(refused), operation(RUNNING))).isInstanceOf(Step.RemoveFinalizer.class);
    String carriedOut = "{\"state\": \"Failed\", \"operation\": {\"closedEpoch\": 3}}";
    assertThat(step(other, operation(carriedOut)))
        .isInstanceOfSatisfying(
            Step.Refuse.class, r -> assertThat(r.reason()).isEqualTo("NameUsed"));
  }

  private static Step step(CustomResourceFact request, @Nullable CustomResourceFact operation) {
    return RequestPolicy.request(
        REQUEST, request, OPERATION, Optional.ofNullable(operation), true, Duration.ZERO);
  }

  private static CustomResourceFact request(String status) {
    return fact("request", List.of(), null, status, false, Map.of());
  }

  private static CustomResourceFact operation(String status) {
    return fact(
        "operation",
        List.of(ApiGroups.FINALIZER),
        null,
        status,
        false,
        Map.of(ApiGroups.ORIGIN_UID, "request"));
  }

  private static CustomResourceFact held(CustomResourceFact fact) {
    return new CustomResourceFact(
        fact.meta(), List.of(ApiGroups.FINALIZER), fact.spec(), fact.status());
  }

  @Test
  void a_clone_of_the_twin_of_an_alias_is_not_deleted_for_lack_of_an_alias() {
    assertThat(withoutAlias("twin")).isInstanceOf(Step.DeleteTwin.class);
    assertThat(withoutAlias("uid of another twin")).isEqualTo(new Step.Nothing());
  }

  private static Step withoutAlias(String seal) {
    Map<String, String> marks = Map.of(ApiGroups.ALIAS_OF, "alias", ApiGroups.SEAL, seal);
    return RequestPolicy.alias(
        new ObjectRef("cluster1", ResourceKind.ALIAS_FAILOVER, "production", "fo"),
        Optional.empty(),
        REQUEST,
        Optional.of(fact("twin", List.of(), null, NONE, false, marks)),
        true);
  }

  private static CustomResourceFact withHold(CustomResourceFact fact) {
    return new CustomResourceFact(
        fact.meta(), fact.finalizers(), json("{\"hold\": true}"), fact.status());
  }

  private static CustomResourceFact cancelled(CustomResourceFact fact) {
    return new CustomResourceFact(
        fact.meta(), fact.finalizers(), json("{\"cancel\": true}"), fact.status());
  }

  private static CustomResourceFact deleting(CustomResourceFact fact) {
    ObjectMeta meta = fact.meta();
    return new CustomResourceFact(
        new ObjectMeta(
            meta.uid(),
            meta.resourceVersion(),
            meta.generation(),
            meta.createdAt(),
            NOW,
            meta.annotations()),
        fact.finalizers(),
        fact.spec(),
        fact.status());
  }

  private static CustomResourceFact fact(
      String uid,
      List<String> finalizers,
      @Nullable Instant deletedAt,
      String status,
      boolean cancel,
      Map<String, String> annotations) {
    return new CustomResourceFact(
        new ObjectMeta(uid, "7", 1, NOW, deletedAt, annotations),
        finalizers,
        json("{\"cancel\": " + cancel + "}"),
        json(status));
  }

  private static JsonNode json(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
