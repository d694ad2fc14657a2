package io.siterecovery.model.definition;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Values of a VM's {@code spec.runStrategy}, and which of them make KubeVirt start the VM. */
public final class RunStrategy {

  public static final String ALWAYS = "Always";
  public static final String HALTED = "Halted";
  public static final String MANUAL = "Manual";
  public static final String RERUN_ON_FAILURE = "RerunOnFailure";

  /** KubeVirt never starts a VM with this strategy a second time, once its guest has ended. */
  public static final String ONCE = "Once";

  private static final Set<String> STARTING = Set.of(ALWAYS, RERUN_ON_FAILURE, ONCE);

  /**
   * Whether a VM that is given this strategy starts. {@code WaitAsReceiver} waits for a live
   * migration from another cluster.
   */
  public static boolean starts(String strategy) {
    return STARTING.contains(strategy);
  }

  /**
   * Whether KubeVirt leaves a VM off that was switched off under this strategy, by {@code virtctl
   * stop} for example.
   */
  public static boolean leavesOff(@Nullable String strategy) {
    return MANUAL.equals(strategy) || RERUN_ON_FAILURE.equals(strategy);
  }

  /**
   * Whether {@code Always} is only there to start a VM that its own strategy leaves off.
   *
   * @param noted value of {@link io.siterecovery.model.ApiGroups#RUN_STRATEGY}; may be empty
   */
  public static boolean startsManual(@Nullable String strategy, String noted) {
    return ALWAYS.equals(strategy) && leavesOff(noted);
  }

  /** The strategy that the VM's owner gave it. */
  public static String own(String strategy, String noted) {
    return startsManual(strategy, noted) ? noted : strategy;
  }

  private RunStrategy() {}
}
