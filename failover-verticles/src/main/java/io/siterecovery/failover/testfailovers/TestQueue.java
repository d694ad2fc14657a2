package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.platform.KubernetesApi;
import java.util.Optional;

/**
 * Decides which test is next. A deployment takes one snapshot at a time, so that no disk is
 * suspended twice and LINSTOR's controller is not overloaded. A namespace has one test at a time.
 */
final class TestQueue {

  /** Whether a test may request its snapshots. */
  sealed interface Turn {

    record Now() implements Turn {}

    record Later(String waitsFor) implements Turn {}

    record Never(String why) implements Turn {}
  }

  private final Ports ports;
  private final ResourceStore<TestFailoverSpec, TestFailoverStatus> store;
  private final GroupViews views;

  TestQueue(
      Ports ports, ResourceStore<TestFailoverSpec, TestFailoverStatus> store, GroupViews views) {
    this.ports = ports;
    this.store = store;
    this.views = views;
  }

  Turn of(TestContext test) {
    if (test.isWaiting()) {
      Optional<GroupId> moves = views.groups().stream().filter(views::isInOperation).findFirst();
      if (moves.isPresent()) {
        return new Turn.Later(
            "waiting for the failover of "
                + (test.id().mayName(moves.get().namespace())
                    ? moves.get().toString()
                    : "a group of another namespace"));
      }
    }
    if (views.isTakingSnapshot()) {
      return new Turn.Later("waiting for a scheduled snapshot");
    }
    for (var resource : store.cachedEverywhere()) {
      TestId other = TestId.of(resource);
      if (!other.equals(test.id())) {
        Optional<String> first = waitsFor(test, other, resource);
        if (first.isPresent()) {
          return new Turn.Later(first.get());
        }
      }
    }
    String site = TestPreparation.site(test.observed()).orElseThrow().name();
    return in(ports.cluster(site), test.namespace(), test.owner());
  }

  private static Optional<String> waitsFor(
      TestContext test,
      TestId other,
      TypedResource<TestFailoverSpec, TestFailoverStatus> resource) {
    TestFailoverStatus status = resource.status();
    String named = test.id().nameOf(other);
    WritePause pause = status.writePause();
    if (pause != null && pause.until() == null) {
      return Optional.of("waiting for the snapshot of " + named);
    }
    if (test.isWaiting() && status.cluster() != null && status.result() == null) {
      return Optional.of("waiting for " + named + " to finish");
    }
    boolean hasNamespace =
        status.cluster() != null
            && status.removedAt() == null
            && resource.specMatches(spec ->
                test.namespace().equals(spec.testNamespace())
                    && !(other.isOnQuorum() && isOfSameRun(test, spec)));
    return hasNamespace
        ? Optional.of(
            "waiting for namespace %s, which is in use by %s".formatted(test.namespace(), named))
        : Optional.empty();
  }

  private static boolean isOfSameRun(TestContext test, TestFailoverSpec other) {
    TestFailoverSpec.Shared theirs = other.shared();
    return theirs != null
        && test.shared().filter(ours -> ours.runUid().equals(theirs.runUid())).isPresent();
  }

  /** Whether a namespace is free for the test with this uid. */
  static Turn in(KubernetesApi site, String namespace, String test) {
    // RBAC cannot restrict create to names, so only this permission shows that the name is
    // granted. It comes first, so that a user cannot find out which other namespaces exist.
    if (!await(site.isAllowed("delete", ResourceKind.NAMESPACE, namespace, namespace))) {
      return new Turn.Never(notPermitted(site, namespace));
    }
    Optional<String> owner = new TestObjects(site, namespace, test).namespaceOf();
    if (owner.isEmpty() || owner.get().equals(test)) {
      return new Turn.Now();
    }
    return owner.get().isEmpty()
        ? new Turn.Never(taken(site, namespace))
        : new Turn.Later(
            "waiting for namespace %s, which is in use by another test".formatted(namespace));
  }

  private static String notPermitted(KubernetesApi site, String namespace) {
    return ("the control plane is not permitted to create and delete namespace %s on %s."
            + " Omit testNamespace, or add this name next to dr-test-isolated in rbac-workload.yaml")
        .formatted(namespace, site.name());
  }

  private static String taken(KubernetesApi site, String namespace) {
    return ("namespace %s already exists on %s, but a test creates and deletes its own namespace."
            + " Omit testNamespace, or set it to a namespace that does not exist")
        .formatted(namespace, site.name());
  }
}
