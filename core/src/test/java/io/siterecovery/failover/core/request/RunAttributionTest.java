package io.siterecovery.failover.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Alice has requested a site recovery, which has a run for a plan. */
class RunAttributionTest {

  private final CustomResourceFact site = run(Map.of(), "of-site", "carol");
  private CustomResourceFact plan = run(Map.of(), "of-plan", "bob");

  @Test
  void a_forced_failover_names_the_user_who_confirmed_again() {
    assertThat(user(true, Map.of())).contains("alice");
    assertThat(user(true, after("of-plan"))).contains("bob");
    assertThat(user(false, after("of-plan"))).contains("alice");
  }

  @Test
  void the_run_of_a_plan_inherits_a_confirmation_and_keeps_its_requester() {
    plan = run(after("of-site"), "of-plan", "bob");
    assertThat(user(true, Map.of())).contains("carol");
    assertThat(user(true, after("of-plan"))).contains("bob");
    assertThat(attribution().of(plan)).contains("alice");
  }

  @Test
  void an_unverified_confirmation_is_not_credited_to_the_requester() {
    plan = run(Map.of(), "of-plan", null);
    assertThat(user(true, after("of-plan"))).isEmpty();
    assertThat(user(true, after("unknown"))).isEmpty();
  }

  private Optional<String> user(boolean force, Map<String, String> annotations) {
    CustomResourceFact failover = fact(annotations);
    ((ObjectNode) failover.spec()).put("force", force);
    return attribution().of(failover);
  }

  private RunAttribution attribution() {
    return new RunAttribution(child -> Optional.of(child.equals(plan) ? site : plan));
  }

  private static Map<String, String> after(String decision) {
    return Map.of(ApiGroups.CONFIRMATION_UID, decision);
  }

  private static CustomResourceFact run(
      Map<String, String> annotations, String decision, @Nullable String user) {
    CustomResourceFact run = fact(annotations);
    ((ObjectNode) run.status())
        .put("requestedBy", "alice")
        .putArray("decisions")
        .addObject()
        .put("uid", decision)
        .put("user", user);
    return run;
  }

  private static CustomResourceFact fact(Map<String, String> annotations) {
    return new CustomResourceFact(
        new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, annotations),
        List.of(),
        JsonNodeFactory.instance.objectNode(),
        JsonNodeFactory.instance.objectNode());
  }
}
