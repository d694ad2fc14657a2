package io.siterecovery.tenants.core;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a deployment; the API gives a new one the {@link #DEFAULTS} for absent values. No
 * limit applies to emergency failovers.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Limits(
    @Nullable Integer groups,
    @Nullable Integer virtualMachines,
    @Nullable Integer failoversAtOnce,
    @Nullable Integer eventBytesPerSecond,
    @Nullable Integer snapshotsPerVm) {

  public static final int GROUPS = 100;
  public static final int VIRTUAL_MACHINES = 1_000;
  public static final int FAILOVERS_AT_ONCE = 20;
  public static final int EVENT_BYTES_PER_SECOND = 4 << 20;

  public static final Limits DEFAULTS =
      new Limits(GROUPS, VIRTUAL_MACHINES, FAILOVERS_AT_ONCE, EVENT_BYTES_PER_SECOND, null);

  public static final Limits NONE = new Limits(null, null, null, null, null);

  /** The given limits, with defaults for absent values. */
  public static Limits orDefaults(@Nullable Limits given) {
    return given == null ? DEFAULTS : DEFAULTS.with(given);
  }

  /** A copy with the values that are present in the argument. */
  public Limits with(Limits changes) {
    return new Limits(
        changes.groups == null ? groups : changes.groups,
        changes.virtualMachines == null ? virtualMachines : changes.virtualMachines,
        changes.failoversAtOnce == null ? failoversAtOnce : changes.failoversAtOnce,
        changes.eventBytesPerSecond == null ? eventBytesPerSecond : changes.eventBytesPerSecond,
        changes.snapshotsPerVm == null ? snapshotsPerVm : changes.snapshotsPerVm);
  }

  /** Bytes per second that the deployment's clients may write and read in Kafka. */
  public int eventBytes() {
    return requireNonNullElse(eventBytesPerSecond, EVENT_BYTES_PER_SECOND);
  }
}
