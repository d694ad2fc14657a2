package io.siterecovery.failover.failovers.store;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.request.InheritedRequest;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.Operation;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.platform.Tenant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the state of an operation from its Failover in {@code dr-<d>}, so that any instance can
 * resume it.
 */
public final class FailoverRecords {

  /** How long a request may wait for facts that are not known yet. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A node agent waits a minute for a connection before it gives up. */
  private static final Duration REPROTECT_TIMEOUT = Duration.ofMinutes(2);

  /** An operation as stored. */
  public record Stored(
      CustomResourceFact fact,
      FailoverRequest request,
      FailoverState state,
      FailoverStatus status,
      FailoverTimeouts limits) {}

  private final Tenant tenant;

  public FailoverRecords(Tenant tenant) {
    this.tenant = tenant;
  }

  /**
   * @throws MalformedResource if the object's spec or status cannot be read, with the path
   */
  public Stored read(String name, CustomResourceFact fact) {
    FailoverSpec spec = ResourceJson.read("spec", fact.spec(), FailoverSpec.class);
    FailoverStatus status = ResourceJson.read("status", fact.status(), FailoverStatus.class);
    String origin = fact.meta().annotations().getOrDefault(ApiGroups.ORIGIN, "");
    String[] parts = origin.split("/", 3);
    boolean requested = parts.length == 3;
    FailoverRequest request =
        new FailoverRequest(
            fact.meta().uid(),
            name,
            requested ? parts[0] + "/" + parts[1] : "quorum/" + tenant.namespace(),
            requested ? parts[2] : name,
            InheritedRequest.requestedAt(fact.meta()),
            effectiveSpec(spec, requested ? parts[1] : null, fact.meta()),
            RequestPolicy.isRestored(fact));
    FailoverTimeouts limits = limits(fact.meta().annotations());
    return new Stored(fact, request, state(fact, request, status, limits), status, limits);
  }

  /**
   * The effective spec. A request defaults to a group in its own namespace, and deletion counts as
   * cancellation. An approval added after creation is ignored, because it may not come from the
   * recorded requester.
   */
  private static FailoverSpec effectiveSpec(
      FailoverSpec spec, @Nullable String requestedIn, ObjectMeta meta) {
    return FailoverSpecBuilder.builder(spec)
        .protectionGroupNamespace(
            spec.protectionGroupNamespace() == null ? requestedIn : spec.protectionGroupNamespace())
        .cancel(meta.deleting() || Boolean.TRUE.equals(spec.cancel()))
        .reprotect(meta.generation() <= 1 ? spec.reprotect() : null)
        .build();
  }

  private static FailoverState state(
      CustomResourceFact fact,
      FailoverRequest request,
      FailoverStatus status,
      FailoverTimeouts limits) {
    Operation operation = status.operation();
    if ("Failed".equals(status.state())) {
      boolean undone =
          status.conditions() != null
              && status.conditions().stream().anyMatch(c -> c.type().equals("RolledBack"));
      return new Failed(refusal(operation, status), undone);
    }
    Pending pending =
        new Pending(
            fact.meta().createdAt().plus(request.isReprotect() ? REPROTECT_TIMEOUT : TIMEOUT));
    if (operation == null || (status.step() == null && status.state() == null)) {
      return pending;
    }
    if ("CheckingSafety".equals(status.step())) {
      return operation.deadline() == null ? pending : new Pending(operation.deadline(), true);
    }
    AcceptedFailover accepted = accepted(request, status, operation, limits);
    if ("Completed".equals(status.state())) {
      return request.isDryRun()
          ? new DryRunPassed(accepted, List.of())
          : new Completed(accepted, FailoverConditions.unjoined(status));
    }
    Instant deadline = required("deadline", operation.deadline());
    return active(String.valueOf(status.step()), accepted, operation, status, deadline);
  }

  private static Active active(
      String step,
      AcceptedFailover accepted,
      Operation operation,
      FailoverStatus status,
      Instant deadline) {
    return switch (step) {
      case "Closing" -> new Closing(accepted, deadline);
      case "StoppingVMs" -> new StoppingVms(accepted, deadline);
      case "Proving" ->
          new Proving(accepted, from(operation), FailoverConditions.isHeld(status), deadline);
      case "AwaitingOperator" ->
          new AwaitingOperator(
              accepted,
              from(operation),
              Objects.requireNonNullElse(operation.commands(), List.of()),
              deadline);
      case "Granting" ->
          new Granting(
              accepted,
              from(operation),
              rule(accepted, operation),
              Objects.requireNonNullElse(operation.passedOver(), List.of()),
              deadline);
      case "RemovingTaints" ->
          new RemovingTaints(
              accepted,
              work(operation)
                  .orElseThrow(() ->
                      new MalformedResource(
                          "status.operation.taints", "required to resume the failover")));
      case "StartingVMs" ->
          new StartingVms(accepted, work(operation), waiting(operation), deadline);
      case "RollingBack" ->
          new RollingBack(accepted, refusal(operation, status), waiting(operation), deadline);
      default -> throw new MalformedResource("status.step", "unknown step " + step);
    };
  }

  private static Optional<List<String>> waiting(Operation operation) {
    return Optional.ofNullable(operation.waiting());
  }

  private static Optional<TaintRemovalRecord> work(Operation operation) {
    return Optional.ofNullable(operation.taints())
        .map(t ->
            new TaintRemovalRecord(
                required("operation.taints.until", t.until()),
                Objects.requireNonNullElse(t.removed(), List.of()),
                Objects.requireNonNullElse(t.despite(), List.of()),
                Objects.requireNonNullElse(t.waitsFor(), "")));
  }

  private static Rule rule(AcceptedFailover accepted, Operation operation) {
    if (operation.rule() == null) {
      return accepted.isEmergency() ? Rule.F : Rule.P;
    }
    return Stream.of(Rule.values())
        .filter(r -> r.name().equals(operation.rule()))
        .findFirst()
        .orElseThrow(() ->
            new MalformedResource("status.operation.rule", "unknown rule " + operation.rule()));
  }

  private static AcceptedFailover accepted(
      FailoverRequest request,
      FailoverStatus status,
      Operation operation,
      FailoverTimeouts limits) {
    String[] group = required("group", operation.group()).split("/", 2);
    return new AcceptedFailover(
        request.uid(),
        request.name(),
        request.origin(),
        request.originName(),
        new GroupId(group[0], group[group.length - 1]),
        new ClusterId(required("sourceCluster", status.sourceCluster())),
        new ClusterId(required("targetCluster", status.targetCluster())),
        request.kind(),
        request.isForced(),
        required("startedAt", status.startedAt()),
        limits,
        leftBehind(operation),
        Set.copyOf(Objects.requireNonNullElse(operation.recalled(), List.<String>of())),
        FailoverConditions.wasHeld(status),
        request.fromSnapshot());
  }

  private static List<NotRecovered> leftBehind(Operation operation) {
    return Objects.requireNonNullElse(operation.leftBehind(), List.<FailoverStatus.LeftBehind>of())
        .stream()
        .map(l -> new NotRecovered(l.name(), l.reason()))
        .toList();
  }

  private static Map<String, Long> from(Operation operation) {
    return Objects.requireNonNullElse(operation.proofFrom(), Map.of());
  }

  private static Refusal refusal(@Nullable Operation operation, FailoverStatus status) {
    if (operation == null || operation.refusalMessage() == null) {
      return new Refusal("Failed", String.valueOf(status.message()));
    }
    return new Refusal(
        Objects.requireNonNullElse(operation.refusalReason(), "Failed"),
        operation.refusalMessage(),
        Objects.requireNonNullElse(operation.refusalNext(), ""),
        Objects.requireNonNullElse(operation.refusalSeen(), List.of()));
  }

  private static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw new MalformedResource("status." + field, "required to resume the failover");
    }
    return value;
  }

  private FailoverTimeouts limits(Map<String, String> annotations) {
    return new FailoverTimeouts(
        limit("FAILOVER_TIMEOUT", annotations, FailoverTimeouts.DEFAULT.failover()),
        limit("DRBD_WAIT_TIME", annotations, FailoverTimeouts.DEFAULT.data()),
        limit("VM_START_TIMEOUT", annotations, FailoverTimeouts.DEFAULT.start()),
        limit("TAINT_REMOVAL_WINDOW", annotations, FailoverTimeouts.DEFAULT.taints()),
        limit("OPERATOR_TIMEOUT", annotations, FailoverTimeouts.DEFAULT.operator())
            .plus(holdExtension(annotations)));
  }

  private Duration limit(String key, Map<String, String> annotations, Duration otherwise) {
    return seconds(annotations.get(ApiGroups.PREFIX + key))
        .or(() ->
            Optional.ofNullable(tenant.zone().timeouts())
                .map(t -> t.get(key))
                .map(Duration::ofSeconds))
        .orElse(otherwise);
  }

  private static Duration holdExtension(Map<String, String> annotations) {
    String text = annotations.getOrDefault(FailoverTimeouts.HOLD_EXTENSION, "");
    return Duration.ofSeconds(text.matches("\\d{1,10}") ? Long.parseLong(text) : 0);
  }

  private static Optional<Duration> seconds(@Nullable String text) {
    return text != null && text.matches("[1-9]\\d{0,5}")
        ? Optional.of(Duration.ofSeconds(Long.parseLong(text)))
        : Optional.empty();
  }
}
