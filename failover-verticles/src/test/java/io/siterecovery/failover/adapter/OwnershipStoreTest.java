package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class OwnershipStoreTest {

  private static final GroupId GROUP = new GroupId("shop", "web");

  /** An API server whose ownership has the uid {@code u} and the resourceVersion 8. */
  private final KubernetesApi quorum =
      SampleServices.answering(
          KubernetesApi.class,
          (method, arguments) ->
              method.equals("name")
                  ? "quorum"
                  : method.equals("create")
                          || arguments[3].equals(method.equals("deleteUnchanged") ? "8" : "u")
                      ? Future.succeededFuture()
                      : Future.failedFuture(
                          new KubernetesFailure(
                              KubernetesFailure.Reason.CONFLICT, 409, "changed")));

  private final OwnershipStore store =
      new OwnershipStore(quorum, "dr-prod", new TenantView(_ -> {}));

  private final Deletions deletions =
      new Deletions(
          SampleServices.of(
                  new TenantView(_ -> {}),
                  quorum,
                  new Decisions.Core(),
                  new ManualTime(Instant.EPOCH))
              .ports());

  @Test
  void an_ownership_that_has_changed_since_it_was_read_is_not_deleted() {
    assertThat(
            store
                .delete(GROUP, new ObservedOwnership("u", "7", Ownership.unclaimed()), deletions)
                .failed())
        .isTrue();
    assertThat(
            store
                .delete(GROUP, new ObservedOwnership("u", "8", Ownership.unclaimed()), deletions)
                .succeeded())
        .isTrue();
  }
}
