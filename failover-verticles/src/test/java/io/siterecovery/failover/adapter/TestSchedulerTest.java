package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TestSchedulerTest {

  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final TestSchedule HOURLY =
      ResourceJson.mapper()
          .convertValue(Map.of("cron", "0 * * * *", "keep", 1), TestSchedule.class);

  record Spec(String subject) {}

  private final InMemoryCluster quorum = new InMemoryCluster("quorum");
  private final ResourceStore<Spec, TestFailoverStatus> tests =
      SampleServices.of(new TenantView(_ -> {}), quorum, new Decisions.Core(), new ManualTime(NOON))
          .store(new TypedKind<>(ResourceKind.TEST_FAILOVER, Spec.class, TestFailoverStatus.class));
  private final TestScheduler<Spec, TestFailoverStatus> scheduler =
      new TestScheduler<>(tests, _ -> true);
  private boolean busy;

  @Test
  void a_due_test_waits_for_its_subject_and_is_created_once() {
    busy = true;
    assertThat(reconcile()).contains(NOON.plusSeconds(30));
    assertThat(stored()).isEmpty();

    busy = false;
    reconcile();
    assertThat(reconcile()).contains(NOON.plusSeconds(3600));
    assertThat(stored()).containsExactly("web-20260101-1200");
    assertThat(quorum.writes()).isOne();
  }

  @Test
  void only_the_old_tests_of_the_schedule_itself_are_deleted() {
    create("web-20260101-1200", "web", "2026-01-01T12:00:00Z");
    create("web-20260101-1100", "web", "2026-01-01T11:00:00Z");
    create("web-20260101-1000", "db", "2026-01-01T10:00:00Z");
    create("web-cloned", "web", "2026-01-01T09:00:00Z");
    create("web-edited", "web", "yesterday");

    reconcile();

    assertThat(stored())
        .containsExactly("web-20260101-1000", "web-20260101-1200", "web-cloned", "web-edited");
  }

  @Test
  void a_rejected_test_is_reported_once() {
    quorum.serveNo(ResourceKind.TEST_FAILOVER);

    reconcile();
    reconcile();

    assertThat(quorum.list(ResourceKind.EVENT, "dr-prod", null).result())
        .map(event -> InMemoryCluster.text(event, "/reason"))
        .containsExactly("TestNotOrdered");
    assertThat(quorum.writes()).isOne();
  }

  private Optional<Instant> reconcile() {
    return scheduler.reconcile(new Web(), HOURLY, NOON);
  }

  private void create(String name, String subject, String due) {
    tests.create(name, new Spec(subject), Map.of(ApiGroups.SCHEDULED_FOR, due));
  }

  private List<String> stored() {
    return quorum.list(ResourceKind.TEST_FAILOVER, "dr-prod", null).result().stream()
        .map(test -> test.getMetadata().getName())
        .toList();
  }

  private final class Web implements TestScheduler.Subject<Spec> {
    @Override
    public ObjectRef ref() {
      return new ObjectRef("quorum", ResourceKind.PROTECTION_GROUP, "dr-prod", "web");
    }

    @Override
    public ObjectMeta meta() {
      return new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of());
    }

    @Override
    public String prefix() {
      return "web";
    }

    @Override
    public boolean isTestedBy(Spec test) {
      return test.subject().equals("web");
    }

    @Override
    public boolean hasRun(Instant due) {
      return false;
    }

    @Override
    public Optional<Spec> test(Instant due, TestSchedule schedule) {
      return busy ? Optional.empty() : Optional.of(new Spec("web"));
    }
  }
}
