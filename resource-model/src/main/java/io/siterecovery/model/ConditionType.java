package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that several components read, and their polarity. Any other condition reports a
 * problem when it is False.
 */
public enum ConditionType {
  CONTESTED(true),
  FENCED(false),
  FROZEN(true),
  LEAVING(true),
  LEFT_BEHIND(true),
  MEETS_OBJECTIVE(false),
  MIGRATED_AWAY(true),
  OWNED(false),
  POWER_CONTESTED(true),
  REACHABLE(false),
  READY(false),
  READY_FOR_EMERGENCY(false),
  READY_FOR_FAILOVER(false),
  REPLICAS_REBUILT(false),
  REPLICATION_HEALTHY(false),
  REPROTECTING(true),
  ROLLED_BACK(true),
  SAFETY_OVERRIDDEN(true),
  SITES_HEALTHY(false),
  SPLIT_BRAIN_SUSPECTED(true),
  SYNCED(false),
  TESTED(false),
  TOLERATES_STANDBY_LOSS(false),
  VALIDATION_FAILED(true),
  SNAPSHOTS_CURRENT(false);

  private final boolean fault;
  private final String type = Names.camelCase(this);

  ConditionType(boolean fault) {
    this.fault = fault;
  }

  public String type() {
    return type;
  }

  /** Whether a condition of this type reports a problem when it is True. */
  public static boolean isFault(String type) {
    return Stream.of(values()).anyMatch(known -> known.fault && known.type.equals(type));
  }

  public static boolean isProblem(Condition condition) {
    return condition.status().equals(isFault(condition.type()) ? "True" : "False");
  }

  public Optional<Condition> in(@Nullable List<Condition> conditions) {
    return Optional.ofNullable(conditions).stream()
        .flatMap(List::stream)
        .filter(one -> one.type().equals(type))
        .findFirst();
  }

  public Optional<Condition> problemIn(@Nullable List<Condition> conditions) {
    return in(conditions).filter(ConditionType::isProblem);
  }

  /** Empty if the condition is absent. */
  public String reasonIn(@Nullable List<Condition> conditions) {
    return in(conditions).map(Condition::reason).orElse("");
  }
}
