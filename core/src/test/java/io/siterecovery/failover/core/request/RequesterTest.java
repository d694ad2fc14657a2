package io.siterecovery.failover.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.Requester.Trust;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequesterTest {

  private static final Instant MADE = Instant.parse("2026-01-01T12:00:00Z");
  private static final ObjectRef OPERATION =
      new ObjectRef("quorum", ResourceKind.FAILOVER, "dr-prod", "fo");
  private static final ObjectRef REQUEST =
      new ObjectRef("cluster1", ResourceKind.FAILOVER, "production", "fo");
  private static final ObjectRef ALIAS =
      new ObjectRef("cluster1", ResourceKind.ALIAS_FAILOVER, "production", "fo");
  private static final Map<String, String> FROM_REQUEST =
      Map.of(ApiGroups.ORIGIN, "cluster1/production/fo", ApiGroups.ORIGIN_UID, "uid of " + REQUEST);
  private static final Map<String, String> FROM_ALIAS =
      Map.of(ApiGroups.ALIAS_OF, "uid of " + ALIAS);

  private final Map<String, Trust> vouches =
      new HashMap<>(
          Map.of(
              "quorum", new Trust(MADE.minusSeconds(60), "us"),
              "cluster1", new Trust(MADE.minusSeconds(60), "us on cluster1")));
  private final Map<ObjectRef, CustomResourceFact> objects = new HashMap<>();

  @Test
  void a_name_counts_where_false_ones_are_refused() {
    make(OPERATION, "ada", Map.of());
    assertThat(orderer()).contains("ada");
    vouches.remove("quorum");
    assertThat(orderer()).isEmpty();
  }

  @Test
  void a_name_from_before_the_policy_was_applied_does_not_count() {
    make(OPERATION, "ada", Map.of());
    for (int before : List.of(0, 3)) {
      vouches.put("quorum", new Trust(MADE.minusSeconds(before), "us"));
      assertThat(orderer()).isEmpty();
    }
  }

  @Test
  void a_restored_object_was_not_requested_by_the_user_it_names() {
    make(OPERATION, "ada", Map.of(ApiGroups.TAKEN_ON, "another uid"));
    assertThat(orderer()).isEmpty();
  }

  @Test
  void the_creator_of_a_request_is_the_orderer_of_its_operation() {
    make(OPERATION, "us", FROM_REQUEST);
    make(REQUEST, "ada", Map.of());
    assertThat(orderer()).contains("ada");
    vouches.remove("cluster1");
    assertThat(orderer()).as("a cluster that admits any name").isEmpty();
  }

  @Test
  void the_creator_of_an_alias_is_the_orderer_of_its_operation() {
    make(OPERATION, "us", FROM_REQUEST);
    make(REQUEST, "us on cluster1", FROM_ALIAS);
    make(ALIAS, "ada", Map.of());
    assertThat(orderer()).contains("ada");
  }

  @Test
  void a_failover_that_only_claims_to_be_a_copy_was_requested_by_its_author() {
    make(OPERATION, "mallory", FROM_REQUEST);
    make(REQUEST, "ada", Map.of());
    assertThat(orderer()).contains("mallory");
  }

  @Test
  void of_a_copy_without_its_original_nothing_is_known() {
    make(OPERATION, "us", FROM_REQUEST);
    assertThat(orderer()).isEmpty();
    make(REQUEST, "ada", Map.of());
    objects.put(REQUEST, fact("made again", "bob", Map.of()));
    assertThat(orderer()).isEmpty();
  }

  @Test
  void a_failover_that_we_request_ourselves_names_us() {
    make(OPERATION, "us", Map.of());
    assertThat(orderer()).contains("us");
  }

  private Optional<String> orderer() {
    return Requester.of(
        OPERATION,
        Objects.requireNonNull(objects.get(OPERATION)),
        cluster -> Optional.ofNullable(vouches.get(cluster)),
        ref -> Optional.ofNullable(objects.get(ref)));
  }

  private void make(ObjectRef at, String by, Map<String, String> marks) {
    objects.put(at, fact("uid of " + at, by, marks));
  }

  private static CustomResourceFact fact(String uid, String by, Map<String, String> marks) {
    Map<String, String> annotations = new HashMap<>(marks);
    annotations.put(ApiGroups.ORDERED_BY, by);
    return new CustomResourceFact(
        new ObjectMeta(uid, "1", 1, MADE, null, annotations),
        List.of(),
        JsonNodeFactory.instance.objectNode(),
        JsonNodeFactory.instance.objectNode());
  }
}
