package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The desired state of one DRBD Operator disk on one cluster. Site Recovery writes it. */
public record DrbdVolumeSpec(
    @Schema(
            value =
                "PVC with the VM's data. Set only on the cluster where the VM "
                    + "runs, until the VM uses the frontend PVC.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String sourcePVC,
    @Schema(value = "Size of the disk in bytes. Must be the same on both clusters.", min = 1)
        long sizeBytes,
    @Schema(
            value = "Volume mode of the backing PVC.",
            words = {"Block", "Filesystem"},
            byDefault = "\"Block\"")
        @Nullable String volumeMode,
    @Schema(
            value = "Storage class of the backing PVC on this cluster.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String storageClassName,
    @Schema(
            value = "DRBD replication protocol: C (synchronous) or A (asynchronous).",
            words = {"C", "A"},
            byDefault = "\"C\"")
        @Nullable String protocol,
    @Schema(
            value =
                "Primary on the cluster where the VM runs or will run; Secondary "
                    + "on the cluster that receives its writes.",
            words = {"Primary", "Secondary"})
        String role,
    @Schema("The peer cluster.") @Nullable Peer peer,
    @Schema(
            value =
                "Set to true once the VM is stopped, to make the frontend PVC "
                    + "available with all data. While false, no VM may use the "
                    + "frontend PVC.",
            byDefault = "false")
        @Nullable Boolean cutover,
    @Schema(
            value = "PVC underneath DRBD. Set once the VM uses the frontend PVC.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String backingPVC,
    @Schema(value = "DRBD node ID of this replica. It never changes.", min = 0, max = 1)
        @Nullable Integer nodeId,
    @Schema(
            value =
                "Nodes that can run the VM, best first. The operator places a new "
                    + "replica on one of them, or on any node if this is not set.",
            maxLength = Names.SUBDOMAIN_LENGTH,
            maxItems = DrbdVolumeSpec.MAX_NODES)
        @Nullable List<String> nodes) {

  /** The most entries in {@link #nodes}. */
  public static final int MAX_NODES = 250;

  /** The key of the shared secret in the Secret that {@link Peer#secretName} names. */
  public static final String SECRET_KEY = "sharedSecret";

  /** Where the other replica is. */
  public record Peer(
      @Schema(value = "Name of the peer cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
          String cluster,
      @Schema(
              value =
                  "DRBD replication address of the peer, as <host>:<port>: its "
                      + "status.endpoint once secretName is set, and the policy's "
                      + "replicationEndpoint before.",
              maxLength = 260)
          String endpoint,
      @Schema(value = "Node that hosts the peer.", maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String nodeName,
      @Schema(
              value =
                  "Secret in this namespace whose key sharedSecret authenticates "
                      + "the peer. The replicas connect once it is set.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String secretName) {

    /** A peer whose replica is not known yet. */
    public Peer(String cluster, String endpoint) {
      this(cluster, endpoint, null, null);
    }
  }

  /** The same spec for a replica on one of these nodes; none stands for any. */
  public DrbdVolumeSpec on(List<String> accepted) {
    return DrbdVolumeSpecBuilder.builder(this)
        .nodes(accepted.isEmpty() ? null : accepted.stream().limit(MAX_NODES).toList())
        .build();
  }

  /** Whether the operator should open the frontend PVC. */
  public boolean isCutOver() {
    return Boolean.TRUE.equals(cutover);
  }

  /** The node ID. Without a stored one it follows from the role, which differs between peers. */
  public int drbdNodeId() {
    return nodeId != null ? nodeId : role.equals("Primary") ? 0 : 1;
  }
}
