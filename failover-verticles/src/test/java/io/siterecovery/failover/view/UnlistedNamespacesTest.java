package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnlistedNamespacesTest {

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void groups_in_an_unlisted_namespace_are_released_before_the_namespace() {
    zone("web");
    group("shop", new Owner.At(SOURCE));
    UnlistedNamespaces now = with("shop", "web");
    assertThat(now.kept()).containsExactly("shop", "web");
    assertThat(now.releases("shop")).isTrue();
    assertThat(now.releases("web")).isFalse();
    view.apply(key(ResourceKind.GROUP_OWNERSHIP, "shop.g"), null);
    assertThat(with("shop", "web").kept()).containsExactly("web");
  }

  @Test
  void while_a_group_is_away_from_home_its_namespace_is_protected_as_before() {
    zone("web");
    group("shop", new Owner.At(TARGET));
    assertThat(with("shop", "web").releases("shop")).isFalse();
    assertThat(with("shop", "web").blockers()).containsKey("shop");
    group("shop", new Owner.Moving(TARGET, SOURCE));
    assertThat(with("shop", "web").releases("shop")).isFalse();
    assertThat(with("shop", "web").kept()).contains("shop");
  }

  @Test
  void a_request_that_was_refused_lets_nothing_go() {
    zone("web", "of-another");
    group("shop", new Owner.At(SOURCE));
    assertThat(with("shop", "web").releases("shop")).isFalse();
    assertThat(with("shop", "web").kept()).containsExactly("shop", "web");
  }

  @Test
  void a_deployment_keeps_all_namespaces_until_nothing_is_left_outside_its_list() {
    zone("web");
    group("shop", new Owner.At(SOURCE));
    assertThat(with().kept()).isNull();
    assertThat(with().releases("shop")).isTrue();
    view.apply(key(ResourceKind.GROUP_OWNERSHIP, "shop.g"), null);
    assertThat(with().kept()).containsExactly("web");
    zone();
    assertThat(with().kept()).isNull();
    assertThat(with().releases("shop")).isFalse();
  }

  private UnlistedNamespaces with(String... granted) {
    ObjectNode spec = spec(granted);
    return UnlistedNamespaces.of(
        view,
        new Tenant("prod", "dr-prod", ResourceJson.read("spec", spec, ProtectionZoneSpec.class)));
  }

  private void zone(String... listed) {
    report(ResourceKind.PROTECTION_ZONE, "prod", spec(listed));
  }

  private void group(String namespace, Owner holder) {
    Ownership ownership = new Ownership(holder, 1, Optional.empty(), Optional.empty(), List.of());
    report(
        ResourceKind.GROUP_OWNERSHIP,
        namespace + ".g",
        ResourceJson.write(Ownerships.write(new GroupId(namespace, "g"), ownership)));
  }

  private void report(ResourceKind kind, String name, ObjectNode spec) {
    view.apply(
        key(kind, name),
        new CustomResourceFact(
            new ObjectMeta(name, "1", 1, NOW, null, Map.of()),
            List.of(),
            spec,
            JsonNodeFactory.instance.objectNode()));
  }

  private static FactKey key(ResourceKind kind, String name) {
    return new FactKey(FactKey.QUORUM, kind.qualified(), "dr-prod", name);
  }

  private static ObjectNode spec(String... namespaces) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.putObject("primary").put("name", SOURCE.name());
    spec.putObject("dr").put("name", TARGET.name());
    if (namespaces.length > 0) {
      List.of(namespaces).forEach(spec.putArray("namespaces")::add);
    }
    return spec;
  }
}
