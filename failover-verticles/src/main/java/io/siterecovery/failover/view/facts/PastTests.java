package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ProtectionGroupStatusLastTestBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The results of past TestFailovers whose objects still exist. */
final class PastTests {

  private record Ended(GroupId group, LastTest test) {}

  private final Map<FactKey, Ended> tests = new HashMap<>();

  void update(FactKey key, @Nullable ClusterFact fact) {
    if (!key.kind().equals(ResourceKind.TEST_FAILOVER.qualified())) {
      return;
    }
    tests.remove(key);
    if (fact instanceof CustomResourceFact test) {
      ended(key, test)
          .filter(ended -> mayTest(key, ended.group()))
          .ifPresent(ended -> tests.put(key, ended));
    }
  }

  List<LastTest> of(GroupId group) {
    return tests.isEmpty()
        ? List.of()
        : tests.values().stream()
            .filter(ended -> ended.group().equals(group))
            .map(Ended::test)
            .toList();
  }

  /** An object in one namespace must not change the status of a group in another. */
  private static boolean mayTest(FactKey test, GroupId group) {
    return test.cluster().equals(FactKey.QUORUM) || test.namespace().equals(group.namespace());
  }

  private static Optional<Ended> ended(FactKey key, CustomResourceFact test) {
    TestFailoverStatus status;
    try {
      status = ResourceJson.read("status", test.status(), TestFailoverStatus.class);
    } catch (MalformedResource unreadable) {
      return Optional.empty();
    }
    boolean conclusive = status.report() == null || status.report().inconclusive() == null;
    // Earlier snapshots say nothing about the replicas that a failover would start from.
    if (!conclusive
        || test.spec().hasNonNull("at")
        || status.group() == null
        || status.result() == null
        || status.finishedAt() == null) {
      return Optional.empty();
    }
    return Optional.of(
        new Ended(
            GroupId.parse(status.group()),
            ProtectionGroupStatusLastTestBuilder.builder()
                .name(key.cluster() + "/" + key.namespace() + "/" + key.name())
                .result(status.result())
                .finishedAt(status.finishedAt())
                .provenAt(status.result().equals("Succeeded") ? status.finishedAt() : null)
                .message(status.message())
                .recoverySeconds(status.report() == null ? null : status.report().recoverySeconds())
                .build()));
  }
}
