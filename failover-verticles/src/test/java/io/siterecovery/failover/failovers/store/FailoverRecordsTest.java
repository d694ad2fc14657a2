package io.siterecovery.failover.failovers.store;

import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.RequestPolicy.Step;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads orders from Failovers in each form in which they are created. */
class FailoverRecordsTest {

  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final ObjectRef ALIAS =
      new ObjectRef("cluster1", ResourceKind.ALIAS_FAILOVER, "production", "fo");
  private static final ObjectRef REQUEST =
      new ObjectRef("cluster1", ResourceKind.FAILOVER, "production", "fo");
  private static final ObjectRef OPERATION =
      new ObjectRef("quorum", ResourceKind.FAILOVER, "dr-prod", "cluster1.production.fo");
  private static final JsonNode SPEC =
      json("{\"protectionGroup\": \"web\", \"targetCluster\": \"dr\"}");

  private final FailoverRecords records =
      new FailoverRecords(SampleTenant.between("cluster1", "cluster2"));

  @Test
  void a_request_that_went_unobserved_for_hours_does_not_run() {
    Stored stored = operation(made(REQUEST, NOW.minus(Duration.ofHours(3)), Map.of()));
    assertThat(evaluated(stored))
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Stale"));
    assertThat(evaluated(operation(made(REQUEST, NOW.minusSeconds(60), Map.of()))))
        .as("a minute is no age; it has its time from when it was seen")
        .isEqualTo(new Pending(NOW.plus(FailoverRecords.TIMEOUT)));
  }

  @Test
  void the_clock_of_its_cluster_makes_a_request_neither_older_nor_newer() {
    Duration hour = Duration.ofHours(1);
    assertThat(evaluated(operation(made(REQUEST, NOW.minus(hour), Map.of()), hour.negated())))
        .isInstanceOf(Pending.class);
    assertThat(evaluated(operation(made(REQUEST, NOW, Map.of()), hour)))
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Stale"));
  }

  @Test
  void one_made_of_an_alias_is_as_old_as_that() {
    CustomResourceFact alias = made(ALIAS, NOW.minus(Duration.ofHours(3)), Map.of());
    assertThat(evaluated(operation(twin(alias))))
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Stale"));
  }

  @Test
  void a_request_time_later_than_the_creation_timestamp_is_ignored() {
    String later = NOW.plusSeconds(600).toString();
    for (String message : List.of(later, "yesterday")) {
      CustomResourceFact request =
          made(REQUEST, NOW.minus(Duration.ofHours(3)), Map.of(ApiGroups.ORDERED_AT, message));
      assertThat(evaluated(operation(request))).isInstanceOf(Failed.class);
    }
  }

  @Test
  void time_limits_are_read_from_the_annotations_of_the_request() {
    Map<String, String> reported =
        Map.of(
            ApiGroups.PREFIX + "DRBD_WAIT_TIME",
            "90",
            ApiGroups.PREFIX + "TAINT_REMOVAL_WINDOW",
            "45",
            "kubectl.kubernetes.io/last-applied-configuration",
            "{}");
    for (CustomResourceFact request :
        List.of(made(REQUEST, NOW, reported), twin(made(ALIAS, NOW, reported)))) {
      Stored stored = operation(request);
      assertThat(stored.limits().data()).isEqualTo(Duration.ofSeconds(90));
      assertThat(stored.limits().taints()).isEqualTo(Duration.ofSeconds(45));
      assertThat(stored.fact().meta().annotations().keySet())
          .allMatch(key -> key.startsWith(ApiGroups.PREFIX));
    }
  }

  @Test
  void a_run_extends_the_time_for_which_its_failover_may_be_held() {
    Stored stored =
        records.read(
            OPERATION.name(),
            made(OPERATION, NOW, Map.of(FailoverTimeouts.HOLD_EXTENSION, "86400")));
    assertThat(stored.limits().operator()).isEqualTo(Duration.ofHours(25));
  }

  @Test
  void an_operation_goes_on_from_its_status_also_from_one_of_an_older_version() {
    for (String more : List.of("", ", \"leftBehind\": [{\"name\": \"a\", \"reason\": \"b\"}]")) {
      Stored stored =
          records.read(
              "fo",
              new CustomResourceFact(
                  new ObjectMeta("uid", "7", 1, NOW, null, Map.of()),
                  List.of(ApiGroups.FINALIZER),
                  SPEC,
                  json(
                      """
                      {"step": "Closing", "startedAt": "2026-01-01T12:00:00Z",
                       "sourceCluster": "cluster1", "targetCluster": "cluster2",
                       "operation": {"group": "production/web",
                       "deadline": "2026-01-01T12:05:00Z"%s}}
                      """
                          .formatted(more))));
      assertThat(stored.state())
          .isInstanceOfSatisfying(
              Closing.class,
              c ->
                  assertThat(c.accepted().notRecovered())
                      .isEqualTo(more.isEmpty() ? List.of() : List.of(new NotRecovered("a", "b"))));
    }
  }

  @Test
  void why_it_is_undone_is_read_back_in_its_parts() {
    Refusal why = new Refusal("X", "x", "do this", List.of("a", "b"));
    Stored began = operation(made(REQUEST, NOW, Map.of()));
    RollingBack undone = new RollingBack(accepted(), why, NOW);
    JsonNode status = ResourceJson.write(FailoverStatuses.write(began, undone, Progress.NONE, NOW));
    assertThat(whyUndone(status)).isEqualTo(why);
    ObjectNode older = (ObjectNode) status.get("operation");
    older.remove(List.of("refusalNext", "refusalSeen"));
    assertThat(whyUndone(status)).as("as stored before").isEqualTo(new Refusal("X", "x"));
  }

  private Refusal whyUndone(JsonNode status) {
    CustomResourceFact fact = made(OPERATION, NOW, Map.of());
    Stored stored =
        records.read(
            OPERATION.name(), new CustomResourceFact(fact.meta(), fact.finalizers(), SPEC, status));
    return ((RollingBack) stored.state()).why();
  }

  private static FailoverState evaluated(Stored stored) {
    return Preflight.evaluate(
        (Pending) stored.state(),
        stored.request(),
        new Preflight.Observed(
            NOW,
            false,
            new Subject.Unknown(),
            Optional.of(new ClusterId("cluster2")),
            Map.of(),
            Taints.NONE,
            stored.limits()));
  }

  private Stored operation(CustomResourceFact request) {
    return operation(request, Duration.ZERO);
  }

  private Stored operation(CustomResourceFact request, Duration clockAhead) {
    Step.Create make =
        (Step.Create)
            RequestPolicy.request(REQUEST, request, OPERATION, Optional.empty(), true, clockAhead);
    return records.read(OPERATION.name(), made(make.at(), NOW, make.annotations()));
  }

  private static CustomResourceFact twin(CustomResourceFact alias) {
    Step.Create make =
        (Step.Create)
            RequestPolicy.alias(ALIAS, Optional.of(alias), REQUEST, Optional.empty(), true);
    return made(make.at(), NOW, make.annotations());
  }

  private static CustomResourceFact made(
      ObjectRef at, Instant when, Map<String, String> annotations) {
    return new CustomResourceFact(
        new ObjectMeta(at.kind().kind() + at.name(), "7", 1, when, null, annotations),
        List.of(ApiGroups.FINALIZER),
        SPEC,
        json("{}"));
  }

  private static JsonNode json(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
