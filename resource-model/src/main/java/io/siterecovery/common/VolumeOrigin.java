package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The PVC for which LINSTOR created a resource. LINSTOR never updates that record. CDI and other
 * populators create a volume for a temporary PVC and then bind it to the real one, so another name
 * is no evidence against a binding that Kubernetes shows.
 *
 * @param claim empty for a consistency group, of which only the namespace is recorded
 */
public record VolumeOrigin(String namespace, String claim) {

  public static final String NAMESPACE = "Aux/csi.storage.k8s.io/pvc/namespace";
  public static final String CLAIM = "Aux/csi.storage.k8s.io/pvc/name";

  /** The temporary PVC of a clone, which CDI creates in the namespace of the clone's source. */
  private static final Pattern CLONE =
      Pattern.compile("(tmp-pvc|cdi-tmp)-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** Reads the properties of a resource definition; empty if the CSI driver recorded no PVC. */
  public static Optional<VolumeOrigin> of(JsonNode properties) {
    if (properties.has(NAMESPACE) && properties.has(CLAIM)) {
      return Optional.of(
          new VolumeOrigin(properties.path(NAMESPACE).asText(), properties.path(CLAIM).asText()));
    }
    return Optional.ofNullable(properties.path("Aux/" + ConsistencyGroups.LABEL).textValue())
        .map(group -> new VolumeOrigin(group.split("/", 2)[0], ""));
  }

  public boolean isFor(String otherNamespace, String otherClaim) {
    return namespace.equals(otherNamespace) && (claim.isEmpty() || claim.equals(otherClaim));
  }

  /** Whether this record agrees with a PersistentVolume that is bound in the namespace. */
  public boolean allowsBindingIn(String other) {
    return namespace.equals(other) || CLONE.matcher(claim).matches();
  }

  /** Whether this record alone shows that the data is the namespace's. A clone's may not be. */
  public boolean proves(String other) {
    return namespace.equals(other) && !CLONE.matcher(claim).matches();
  }

  /** Why the disk is not used, and the fix, to follow its name. */
  public String mismatch() {
    return "was created for %s according to LINSTOR. If the volume was moved on purpose, correct the properties %s and %s of its resource definition"
        .formatted(
            claim.isEmpty() ? "namespace " + namespace : "PVC " + namespace + "/" + claim,
            NAMESPACE,
            CLAIM);
  }
}
