package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Simulates a LINSTOR whose calls hang until their deadline, in steps of one second. */
class WriteResumptionTest {

  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");
  private static final List<String> DISKS = List.of("disk-a", "disk-b");

  private record Call(String disk, Instant until, Promise<ServiceAnswer> answer) {}

  private final InMemoryCluster quorum = new InMemoryCluster("quorum");
  private final List<Call> hanging = new ArrayList<>();
  private final Map<String, Instant> resumed = new HashMap<>();
  private Predicate<ServiceRequest> hangs = _ -> false;
  private Instant now = NOW;
  private final WriteResumption resumption = new WriteResumption(() -> now);
  private int calls;

  WriteResumptionTest() {
    quorum.answerLater(this::answer);
  }

  private Future<ServiceAnswer> answer(ServiceRequest asked) {
    calls++;
    String disk = asked.path().replaceFirst(".*/", "");
    if (hangs.test(asked)) {
      Promise<ServiceAnswer> response = Promise.promise();
      hanging.add(new Call(disk, now.plus(asked.deadline()), response));
      return response.future();
    }
    resumed.putIfAbsent(disk, now);
    return Future.succeededFuture(done());
  }

  private static ServiceAnswer done() {
    return new ServiceAnswer(200, JsonNodeFactory.instance.arrayNode());
  }

  /**
   * Advances the time and calls the resumption each second, like the reconcile loop while writes
   * are suspended.
   */
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      resumption.resume(new LinstorApi(quorum, null), DISKS, disk -> !resumed.containsKey(disk));
      now = now.plusSeconds(1);
      for (Call call : List.copyOf(hanging)) {
        if (!now.isBefore(call.until())) {
          hanging.remove(call);
          call.answer().fail(new KubernetesFailure(Reason.UNREACHABLE, 0, "no answer"));
        }
      }
    }
  }

  @Test
  void a_call_that_hangs_once_delays_production_by_seconds() {
    hangs = _ -> calls == 1;
    pass(5);
    assertThat(resumed).containsEntry("disk-b", NOW);
    assertThat(Duration.between(NOW, resumed.get("disk-a")))
        .isLessThanOrEqualTo(Duration.ofSeconds(2));
    assertThat(resumption.resumedAt(DISKS)).isPresent();
  }

  @Test
  void a_disk_for_which_linstor_hangs_delays_no_other() {
    hangs = asked -> asked.path().endsWith("disk-a");
    pass(600);
    assertThat(resumed).containsOnlyKeys("disk-b").containsEntry("disk-b", NOW);
    assertThat(hanging).as("calls at a time").hasSizeLessThanOrEqualTo(2);
    assertThat(resumption.resumedAt(DISKS)).isEmpty();
  }

  /** The length of the outage does not matter. */
  @Test
  void production_writes_soon_after_linstor_is_back() {
    for (int outage = 1; outage < 200; outage += 7) {
      resumed.clear();
      hangs = _ -> true;
      pass(outage);
      hangs = _ -> false;
      Instant back = now;
      pass(6);
      assertThat(resumed).containsOnlyKeys(DISKS);
      assertThat(resumed.values())
          .allSatisfy(
              at -> assertThat(Duration.between(back, at)).isLessThan(Duration.ofSeconds(3)));
      now = now.plusSeconds(10);
    }
  }

  /** Each call takes ten seconds, so calls with a short deadline never succeed. */
  @Test
  void a_slow_linstor_gets_the_time_that_it_needs() {
    hangs = _ -> true;
    pass(10);
    Call patient =
        hanging.stream()
            .filter(call -> call.until().isAfter(now.plusSeconds(60)))
            .findFirst()
            .orElseThrow();
    patient.answer().complete(done());
    assertThat(resumption.lastResponse(DISKS)).isEqualTo(now);
  }
}
