package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TypedResource;

/**
 * Identifies a TestFailover.
 *
 * @param cluster a workload cluster or {@link FactKey#QUORUM}
 */
record TestId(String cluster, String namespace, String name) {

  static TestId of(FactKey key) {
    return new TestId(key.cluster(), key.namespace(), key.name());
  }

  static TestId of(TypedResource<?, ?> test) {
    return of(Facts.key(test.ref()));
  }

  boolean isOnQuorum() {
    return cluster.equals(FactKey.QUORUM);
  }

  /** Whether those who read this test's status may know the objects of a namespace. */
  boolean mayName(String other) {
    return isOnQuorum() || namespace.equals(other);
  }

  /** Another test, as this test's status calls it. */
  String nameOf(TestId other) {
    return mayName(other.namespace) ? "test " + other : "a test of another namespace";
  }

  @Override
  public String toString() {
    return cluster + "/" + namespace + "/" + name;
  }
}
