package io.siterecovery.model;

import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** Settings of how a test failover is isolated from the network. */
public record TestIsolation(
    @Schema(
            value =
                "What happens if isolation cannot be confirmed. Enforce "
                    + "(default): the test fails before any VM starts. Warn: the VMs "
                    + "start, and the result includes a warning.",
            words = {"Enforce", "Warn"})
        @Nullable String policy,
    @Schema(
            value =
                "Container image for the check. It must include bash and "
                    + "timeout. Defaults to docker.io/library/bash:5.2.",
            minLength = 1,
            maxLength = 512)
        @Nullable String image,
    @Schema(
            value =
                "CoreDNS image for the test of a plan. Defaults to registry.k8s.io/coredns/coredns:v1.12.1.",
            minLength = 1,
            maxLength = 512)
        @Nullable String dnsImage,
    @Schema(
            value =
                "Type of the networks that are created for tests with keepNetworks. Bridge (default): Linux bridges without an uplink; all test VMs run on one node. OVNKubernetes: layer 2 overlays that span nodes; this type has not been tested on a real cluster.",
            words = {KeptNetworks.BRIDGE, KeptNetworks.OVN_KUBERNETES})
        @Nullable String networkType) {

  public TestIsolation(@Nullable String policy, @Nullable String image, @Nullable String dnsImage) {
    this(policy, image, dnsImage, null);
  }

  public static final TestIsolation DEFAULT = new TestIsolation(null, null, null);

  /** Whether VMs start only in a namespace whose isolation is confirmed. */
  public boolean enforces() {
    return !"Warn".equals(policy);
  }
}
