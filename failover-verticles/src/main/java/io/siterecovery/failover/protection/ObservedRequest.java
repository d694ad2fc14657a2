package io.siterecovery.failover.protection;

import io.siterecovery.common.RestartStep;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import java.util.Comparator;
import java.util.Objects;

/** An observed ProtectionRequest. */
record ObservedRequest(
    String name,
    CustomResourceFact fact,
    ProtectionRequestSpec spec,
    ProtectionRequestStatus status) {

  /** The order in which requests are processed. */
  static final Comparator<ObservedRequest> BY_AGE =
      Comparator.comparing((ObservedRequest r) -> r.fact().meta().createdAt())
          .thenComparing(ObservedRequest::name);

  static ObservedRequest of(TypedResource<ProtectionRequestSpec, ProtectionRequestStatus> object) {
    return new ObservedRequest(object.name(), object.fact(), object.spec(), object.status());
  }

  String uid() {
    return fact.meta().uid();
  }

  boolean deleting() {
    return fact.meta().deleting();
  }

  boolean isFor(String namespace, String vm) {
    return spec.vmNamespace().equals(namespace) && spec.vmName().equals(vm);
  }

  /**
   * Whether this request yields to another one for the same VM, because that one has started or is
   * older. An older request that was rejected does not count until it can start. If both started at
   * once, the older one creates the DRBDVolumes.
   */
  boolean yieldsTo(ObservedRequest other) {
    if (other.name.equals(name) || !other.isFor(spec.vmNamespace(), spec.vmName())) {
      return false;
    }
    boolean isYounger = BY_AGE.compare(other, this) < 0;
    return other.hasStarted()
        ? isYounger || !hasStarted() || !other.phase().equals("CreatingDRBD")
        : isYounger && !other.phase().equals("Failed");
  }

  /**
   * Whether it was restored from a backup without its status, so its VM may already be protected.
   */
  boolean hasLostItsStatus() {
    return RequestPolicy.isRestored(fact) && !hasStarted();
  }

  private boolean hasStarted() {
    return status.disks() != null && !status.disks().isEmpty();
  }

  String phase() {
    return Objects.requireNonNullElse(status.phase(), "Pending");
  }

  RestartStep step() {
    return RestartStep.of(status);
  }
}
