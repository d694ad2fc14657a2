package io.siterecovery.common;

import java.util.Map;
import java.util.Set;

/** The annotations in which CDI reports on the PVC of a DataVolume. */
public final class CdiAnnotations {

  /** The PVC of every DataVolume has it. */
  public static final String CONTENT_TYPE = "cdi.kubevirt.io/storage.contentType";

  /** The state of the pod that imports, clones or receives the data. */
  public static final String POD_REASON = "cdi.kubevirt.io/storage.condition.running.reason";

  private static final String CLONE_PHASE = "cdi.kubevirt.io/clonePhase";

  /** Those that decisions need. CDI's messages are left out, because they quote URLs. */
  public static final Set<String> OBSERVED = Set.of(CONTENT_TYPE, POD_REASON, CLONE_PHASE);

  /** For these reasons, KubeVirt shows a VM as {@code DataVolumeError}. */
  private static final Set<String> FAILURES = Set.of("Error", "ImagePullFailed");

  public static boolean isOfDataVolume(Map<String, String> annotations) {
    return annotations.containsKey(CONTENT_TYPE);
  }

  /** Whether the last attempt to populate the PVC has failed. CDI keeps trying. */
  public static boolean hasFailed(Map<String, String> annotations) {
    return FAILURES.contains(annotations.getOrDefault(POD_REASON, ""))
        || "Error".equals(annotations.get(CLONE_PHASE));
  }

  private CdiAnnotations() {}
}
