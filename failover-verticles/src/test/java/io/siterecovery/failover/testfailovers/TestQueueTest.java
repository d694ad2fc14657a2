package io.siterecovery.failover.testfailovers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.testfailovers.TestQueue.Turn;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TestQueueTest {

  private final InMemoryCluster site = new InMemoryCluster("west");

  @Test
  void a_namespace_is_for_the_test_that_made_it() {
    assertThat(turn()).isEqualTo(new Turn.Now());
    make(ResourceKind.NAMESPACE, "", "payroll", Map.of(ApiGroups.TEST_LABEL, "uid-1"));
    assertThat(turn()).isEqualTo(new Turn.Now());
    assertThat(TestQueue.in(site, "payroll", "uid-2")).isInstanceOf(Turn.Later.class);
  }

  @Test
  void a_namespace_that_could_be_created_but_not_deleted_is_refused() {
    site.deny("delete");
    assertThat(turn())
        .isInstanceOfSatisfying(
            Turn.Never.class,
            never -> assertThat(never.why()).contains("not permitted", "rbac-workload.yaml"));
  }

  @Test
  void a_namespace_of_others_is_never_taken() {
    make(ResourceKind.NAMESPACE, "", "payroll", Map.of());
    assertThat(turn()).isEqualTo(exists());
  }

  @Test
  void a_test_that_loses_the_namespace_to_another_is_retried() {
    make(ResourceKind.NAMESPACE, "", "payroll", Map.of(ApiGroups.TEST_LABEL, "uid-2"));
    assertThatThrownBy(new TestObjects(site, "payroll", "uid-1")::createNamespace)
        .isInstanceOfSatisfying(
            KubernetesFailure.class, f -> assertThat(f.reason()).isEqualTo(Reason.CONFLICT));
  }

  @Test
  void a_test_is_also_retried_if_the_other_has_just_deleted_the_namespace() {
    InvocationHandler goneAfterCreate =
        (_, method, arguments) ->
            method.getName().equals("create")
                ? Future.failedFuture(
                    new KubernetesFailure(Reason.ALREADY_EXISTS, 409, "already exists"))
                : method.invoke(site, arguments);
    KubernetesApi racing =
        (KubernetesApi)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KubernetesApi.class}, goneAfterCreate);

    assertThatThrownBy(new TestObjects(racing, "payroll", "uid-1")::createNamespace)
        .isInstanceOfSatisfying(
            KubernetesFailure.class, f -> assertThat(f.reason()).isEqualTo(Reason.CONFLICT));
  }

  @Test
  void a_test_that_loses_the_namespace_to_a_user_is_refused() {
    make(ResourceKind.NAMESPACE, "", "payroll", Map.of());
    assertThatThrownBy(new TestObjects(site, "payroll", "uid-1")::createNamespace)
        .isInstanceOfSatisfying(
            KubernetesFailure.class, f -> assertThat(f.reason()).isEqualTo(Reason.ALREADY_EXISTS));
  }

  @Test
  void a_refusal_does_not_show_whether_a_namespace_that_is_not_for_tests_exists() {
    site.deny("delete");
    Turn ifAbsent = turn();
    make(ResourceKind.NAMESPACE, "", "payroll", Map.of());
    assertThat(turn()).isEqualTo(ifAbsent);
  }

  @Test
  void a_test_at_a_site_names_only_the_tests_of_its_own_namespace() {
    TestId waiting = new TestId("west", "shop", "nightly");
    TestId foreign = new TestId("west", "payroll", "salaries");

    assertThat(waiting.nameOf(foreign)).isEqualTo("a test of another namespace");
    assertThat(waiting.nameOf(new TestId("west", "shop", "web"))).isEqualTo("test west/shop/web");
    assertThat(new TestId(FactKey.QUORUM, "dr-prod", "plan").nameOf(foreign))
        .isEqualTo("test west/payroll/salaries");
  }

  private Turn turn() {
    return TestQueue.in(site, "payroll", "uid-1");
  }

  private static Turn exists() {
    return new Turn.Never(
        "namespace payroll already exists on west, but a test creates and deletes its own namespace. Omit testNamespace, or set it to a namespace that does not exist");
  }

  private void make(ResourceKind kind, String in, String name, Map<String, String> labels) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setMetadata(
        new ObjectMetaBuilder().withNamespace(in).withName(name).withLabels(labels).build());
    site.create(kind, object);
  }
}
