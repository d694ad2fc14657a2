package io.siterecovery.model;

/**
 * The keys of a {@link ApiGroups#FENCE} ConfigMap. Each names something that the site must not
 * start or open: a VM by its name, or a PVC by its name after a prefix. No object's name has an
 * underscore, so the two cannot be confused. The {@link StartGuard} uses the same keys.
 */
public final class FenceEntries {

  static final String CLAIM = "pvc_";

  /** As long as {@link #CLAIM}, so that a name is cut at the same place. */
  static final String BACKING = "raw_";

  /** A key has at most 253 characters. A longer name also fences the names that begin like it. */
  static final int MAX_NAME = 253 - CLAIM.length();

  /** The entry of a PVC through which a pod would open a DRBD device. */
  public static String ofClaim(String claim) {
    return CLAIM + cut(claim);
  }

  /** The entry of a PVC underneath DRBD, which only the DRBD Operator's holder pod may open. */
  public static String ofBacking(String claim) {
    return BACKING + cut(claim);
  }

  public static boolean isVm(String entry) {
    return entry.indexOf('_') < 0;
  }

  public static boolean isClaim(String entry) {
    return entry.startsWith(CLAIM);
  }

  /** The name of the VM or the PVC. */
  public static String name(String entry) {
    return entry.substring(entry.indexOf('_') + 1);
  }

  private static String cut(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME));
  }

  private FenceEntries() {}
}
