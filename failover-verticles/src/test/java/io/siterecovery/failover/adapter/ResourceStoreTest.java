package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResourceStoreTest {

  /** A kind that the product does not know. */
  private static final TypedKind<Spec, Status> WIDGET =
      new TypedKind<>(
          new ResourceKind("example.com", "v1", "Widget", "widgets", true),
          Spec.class,
          Status.class);

  record Spec(int size) {}

  record Status(@Nullable List<Condition> conditions) {}

  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);
  private final ResourceStore<Spec, Status> widgets =
      SampleServices.of(
              view,
              new InMemoryCluster("quorum"),
              new Decisions.Core(),
              new ManualTime(Instant.EPOCH))
          .store(WIDGET);

  @Test
  void a_write_reaches_the_view_and_the_capabilities_before_the_watch() {
    widgets.create("a", new Spec(1), Map.of());

    assertThat(spec("a")).isEqualTo(new Spec(1));
    assertThat(new ChangeBatch(false, changes, List.of(), List.of()).namesIn(widgets))
        .containsExactly("a");
  }

  @Test
  void each_version_is_parsed_once() {
    widgets.create("a", new Spec(1), Map.of());
    Spec first = spec("a");
    assertThat(spec("a")).isSameAs(first);

    widgets
        .named("a")
        .mergePatch(
            JsonNodeFactory.instance.objectNode().set("spec", ResourceJson.write(new Spec(2))));

    assertThat(spec("a")).isEqualTo(new Spec(2));
  }

  @Test
  void a_malformed_object_does_not_hide_the_others() {
    widgets.named("a").create(JsonNodeFactory.instance.objectNode(), Map.of());
    widgets.create("b", new Spec(1), Map.of());

    assertThat(widgets.cached())
        .map(TypedResource::readableSpec)
        .containsExactly(Optional.empty(), Optional.of(new Spec(1)));
  }

  private Spec spec(String name) {
    return widgets.cached(name).orElseThrow().spec();
  }
}
