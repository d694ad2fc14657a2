package io.siterecovery.failover.testfailovers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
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

  /** Roles of earlier releases may read only those namespaces that they may delete. */
  @Test
  void an_unreadable_namespace_is_detected_by_its_service_account() {
    site.hide(ResourceKind.NAMESPACE);
    assertThat(turn())
        .isEqualTo(
            new Turn.Never(
                "the control plane is not permitted to create and delete namespace payroll on west. Omit testNamespace, or add this name next to dr-test-isolated in rbac-workload.yaml"));
    make(ResourceKind.SERVICE_ACCOUNT, "payroll", "default", Map.of());
    assertThat(turn()).isEqualTo(exists());
  }

  @Test
  void a_namespace_with_vms_exists() {
    site.hide(ResourceKind.NAMESPACE);
    make(ResourceKind.VIRTUAL_MACHINE, "payroll", "salaries", Map.of());
    assertThat(turn()).isEqualTo(exists());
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
