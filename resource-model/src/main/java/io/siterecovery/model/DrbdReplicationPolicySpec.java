package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the DRBD Operator replicates the disks of a deployment between its two clusters. */
@Rule(
    value = "self.primaryCluster.name != self.drCluster.name",
    message = "primaryCluster and drCluster must be two different clusters")
public record DrbdReplicationPolicySpec(
    @Schema(
            value =
                "DRBD replication protocol. C (synchronous): a write is "
                    + "acknowledged once both clusters have it. A (asynchronous): a "
                    + "write is acknowledged once the primary has it, so recent writes "
                    + "can be lost if the primary fails.",
            words = {"C", "A"},
            byDefault = "\"C\"")
        @Nullable String drbdProtocol,
    @Schema(
            value = "Maps each storage class on the primary cluster to one on the DR " + "cluster.",
            minItems = 1,
            maxItems = 64,
            key = "primaryStorageClass")
        List<ClassMapping> storageClassMappings,
    @Schema("The cluster where the VMs run.") Site primaryCluster,
    @Schema("The cluster that disks are replicated to.") Site drCluster) {

  /** The range of ports for DRBD's replication, for which firewalls are opened. */
  public static final int FIRST_PORT = 7000;

  public static final int LAST_PORT = 7999;

  /** Two storage classes with the same purpose. */
  public record ClassMapping(
      @Schema(
              value = "Storage class on the primary cluster.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String primaryStorageClass,
      @Schema(
              value = "Storage class on the DR cluster.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String drStorageClass) {}

  /** A cluster, and where DRBD listens there. */
  public record Site(
      @Schema(
              value = "Name of the cluster, as defined in the ProtectionZone.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String name,
      @Schema(
              value =
                  "DRBD replication address as <host>:<port>, with a port from "
                      + "7000 to 7999. Only for an operator that does not report its own; ours does.",
              maxLength = 260)
          @Rule(
              value = "self.matches('^([A-Za-z0-9.-]+|\\\\[[0-9A-Fa-f:.]+\\\\]):7[0-9]{3}$')",
              message =
                  "replicationEndpoint must be <host>:<port> with a port from 7000 "
                      + "to 7999, for example 10.0.0.1:7000")
          @Nullable String replicationEndpoint) {

    /**
     * Whether the endpoint has the form that the CRD requires. Older API servers do not check it.
     */
    public boolean hasValidEndpoint() {
      return replicationEndpoint == null
          || replicationEndpoint.matches("([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+]):7[0-9]{3}");
    }
  }
}
