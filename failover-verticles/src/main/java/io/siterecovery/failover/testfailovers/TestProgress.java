package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.operation.TestFailoverEnded;
import io.siterecovery.events.operation.TestFailoverEnded.Part;
import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.testfailover.CopyWarnings;
import io.siterecovery.failover.core.testfailover.TestEvaluation;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.GroupOutcome;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Report;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores each step of a test, and then reports it. */
final class TestProgress {

  private static final Logger LOG = LoggerFactory.getLogger(TestProgress.class);
  private static final Duration RECHECK = Duration.ofSeconds(1);

  private static final int MAX_MESSAGE = 4096;

  private static final Report NOTHING = TestFailoverStatusReportBuilder.builder().build();

  private final Ports ports;
  private final ResourceStore<TestFailoverSpec, TestFailoverStatus> store;
  private final RequesterLookup requesters;
  private final Consumer<TestId> enqueue;
  private final KubernetesEvents events;

  /**
   * @param enqueue enqueues a test
   */
  TestProgress(
      Ports ports,
      ResourceStore<TestFailoverSpec, TestFailoverStatus> store,
      RequesterLookup requesters,
      Consumer<TestId> enqueue) {
    this.ports = ports;
    this.store = store;
    this.requesters = requesters;
    this.enqueue = enqueue;
    this.events = new KubernetesEvents(ports);
  }

  /** Stores a status. Returns when to requeue. */
  Optional<Instant> enter(TestContext test, TestFailoverStatus decided) {
    TestFailoverStatus before = test.status();
    TestFailoverStatus next =
        fitted(withWarnings(test, decided))
            .of(test.group().toString())
            .orderedBy(requester(test, decided));
    if (next.equals(before)) {
      return Optional.of(test.now().plus(RECHECK));
    }
    store.writeRequestStatus(test.resource(), next);
    if (!Objects.equals(before.phase(), next.phase())) {
      log(test, next);
    }
    if (before.result() == null && next.result() != null) {
      report(test, next, next.result());
    }
    enqueue.accept(test.id());
    return Optional.empty();
  }

  /** A result is made of many notes, and the API server would refuse all of it for ever. */
  private static TestFailoverStatus fitted(TestFailoverStatus status) {
    String message = status.message();
    return message == null || message.length() <= MAX_MESSAGE
        ? status
        : TestFailoverStatusBuilder.builder(status)
            .message(UserText.line(message, MAX_MESSAGE))
            .build();
  }

  /** They are stored with the result, so the cleanup cannot come first. */
  private TestFailoverStatus withWarnings(TestContext test, TestFailoverStatus next) {
    return test.status().result() == null && next.cluster() != null && CopyWarnings.areWanted(next)
        ? new TestWarnings(test, ports.cluster(next.cluster())).addTo(next)
        : next;
  }

  /** Null until an API server has verified the name. */
  private @Nullable String requester(TestContext test, TestFailoverStatus next) {
    if (test.status().orderedBy() != null) {
      return test.status().orderedBy();
    }
    TestId id = test.id();
    ObjectRef ref =
        new ObjectRef(id.cluster(), ResourceKind.TEST_FAILOVER, id.namespace(), id.name());
    requesters.lookUp(ref, test.fact());
    boolean ends = test.status().result() == null && next.result() != null;
    return (ends ? requesters.awaitOf(ref, test.fact()) : requesters.of(ref, test.fact()))
        .orElse(null);
  }

  Optional<Instant> refuse(TestContext test, String why) {
    return enter(test, TestFailoverPolicy.refused(test.status(), why, test.now()));
  }

  /** Ends a test that could not begin. Its result does not count for the group. */
  Optional<Instant> abandon(TestContext test, String why) {
    return enter(test, TestFailoverPolicy.notBegun(test.status(), why, test.now()));
  }

  private void publish(TestContext test, TestFailoverStatus next, String result) {
    GroupId group = test.group();
    Report report = next.report() == null ? NOTHING : next.report();
    WritePause pause = next.writePause();
    TestFailoverEnded record =
        new TestFailoverEnded(
            group.namespace(),
            group.name(),
            test.id().toString(),
            test.uid(),
            result,
            String.valueOf(next.message()),
            test.now(),
            next.cluster(),
            // Subscribers count every other result as a test of the current replicas.
            test.isEarlier() ? Boolean.TRUE : report.inconclusive(),
            pause == null ? null : pause.milliseconds(),
            report.recoverySeconds(),
            report.estimateSeconds(),
            TestMachines.machines(next).stream()
                .map(vm -> new Part(vm.name(), vm.state(), GroupOutcome.Vm.of(vm).message()))
                .toList(),
            TestEvaluation.probes(next).stream()
                .map(probe -> new Part(probe.name(), probe.state(), probe.message()))
                .toList(),
            next.orderedBy());
    EventHeaders headers =
        new EventHeaders(
            UUID.randomUUID().toString(),
            EventType.TEST_FAILOVER_ENDED,
            "/clusters/quorum",
            group.toString(),
            test.now(),
            ports.tenant().name(),
            null,
            test.uid());
    ports
        .writer()
        .publish(Topics.operations(ports.tenant().name()), group.toString(), record, headers)
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("tenant", ports.tenant().name())
                .addKeyValue("test", test.id())
                .addKeyValue("reason", String.valueOf(e.getMessage()))
                .log("failed to publish test report"));
  }

  private void log(TestContext test, TestFailoverStatus next) {
    LOG.atInfo()
        .addKeyValue("tenant", ports.tenant().name())
        .addKeyValue("group", test.group())
        .addKeyValue("test", test.id())
        .addKeyValue("from", test.status().phase())
        .addKeyValue("to", next.phase())
        .addKeyValue("reason", next.message())
        .log("test failover step");
  }

  private void report(TestContext test, TestFailoverStatus next, String result) {
    publish(test, next, result);
    events.write(
        ports.cluster(test.id().cluster()),
        new KubernetesEvents.InvolvedObject(
            ResourceKind.TEST_FAILOVER, test.id().namespace(), test.id().name(), test.uid()),
        "Test" + result,
        next.message()
            + "\nRequested by "
            + Objects.requireNonNullElse(next.orderedBy(), "unknown"),
        result.equals(TestFailoverPolicy.FAILED),
        test.now());
  }
}
