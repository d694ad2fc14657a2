package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to start copies of a group's VMs at the standby site while production keeps running.
 */
@Rule(
    value = "self.protectionGroupRef == oldSelf.protectionGroupRef",
    message = "protectionGroupRef is immutable: create a new TestFailover")
@Rule(
    value = "self.testNamespace == oldSelf.testNamespace",
    message = "testNamespace is immutable: create a new TestFailover")
@Rule(
    value =
        "!has(self.protectionGroupRef.__namespace__)"
            + " || self.protectionGroupRef.__namespace__ != self.testNamespace",
    message =
        "testNamespace must not be the group's own namespace: choose a "
            + "namespace that does not exist yet")
@Rule(
    value = "has(self.at) == has(oldSelf.at)",
    message = "at is immutable: create a new TestFailover")
@Rule(
    value = "!has(self.at) || !has(oldSelf.at) || self.at == oldSelf.at",
    message = "at is immutable: create a new TestFailover")
@Rule(
    value = "has(self.keepNetworks) == has(oldSelf.keepNetworks)",
    message = "keepNetworks is immutable: create a new TestFailover")
@Rule(
    value =
        "!has(self.keepNetworks) || !has(oldSelf.keepNetworks) || self.keepNetworks == oldSelf.keepNetworks",
    message = "keepNetworks is immutable: create a new TestFailover")
@Rule(value = KeptNetworks.NEEDS_KEEP, message = KeptNetworks.NEEDS_KEEP_MESSAGE)
public record TestFailoverSpec(
    @Schema("The ProtectionGroup to test.") GroupReference protectionGroupRef,
    @Schema(
            value =
                "Namespace for the test VMs. It must not already exist; it is "
                    + "created for the test and deleted during cleanup.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH,
            byDefault = "\"dr-test-isolated\"")
        @Nullable String testNamespace,
    @Schema(
            value =
                "Preferred VolumeSnapshotClass for disks that the DRBD Operator "
                    + "replicates. Ignored for LINSTOR volumes, which LINSTOR "
                    + "snapshots directly.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String snapshotClassName,
    @Schema("Checks to run in addition to verifying that each VM starts.")
        @Nullable Verification verification,
    @Schema(
            value =
                "When the test VMs are removed. Manual: when the TestFailover is "
                    + "deleted or retentionTime expires. Automatic: as soon as "
                    + "verification finishes. The report is kept as long as the "
                    + "TestFailover exists.",
            words = {"Manual", "Automatic"},
            byDefault = "\"Manual\"")
        @Nullable String cleanupPolicy,
    @Schema(
            value =
                "Maximum time to keep the test VMs after verification, for "
                    + "example 2h or 1h30m.",
            minLength = 2,
            maxLength = 15,
            byDefault = "\"24h\"")
        @Rule(
            value = Names.TIME_RULE,
            message =
                "retentionTime must be a duration such as 2h, 90m or 1h30m; use "
                    + "0h to remove the test VMs right after verification")
        @Nullable String retentionTime,
    @Schema(
            "Latest time at which the test may start. Until then, it waits "
                + "while a failover or another test is running in the deployment. "
                + "If unset, the test starts immediately.")
        @Nullable Instant startBefore,
    @Schema("Set by a RecoveryRun, whose TestFailovers share one test namespace.")
        @Nullable Shared shared,
    @Schema(
            value =
                "Starts the copies from existing snapshots: a time with its zone, such as 2027-01-09T03:00Z, or latest. Production is not paused, and the test does not count as a test of the group. Requires LINSTOR. If unset, the current replicas are tested.",
            minLength = 1,
            maxLength = 40)
        @Nullable String at,
    @Schema(
            "If true, the test VMs keep their interfaces and MAC addresses, and so their static IP addresses, on isolated networks that exist only for the test. These have no DHCP, gateway or DNS. Requires Multus. By default, each test VM has only the pod network.")
        @Nullable Boolean keepNetworks,
    @Schema(
            value =
                "With keepNetworks, one free address with its prefix length for each subnet in which probes reach test VMs, such as 10.1.0.250/24.",
            pattern = KeptNetworks.ADDRESS,
            maxLength = KeptNetworks.ADDRESS_LENGTH,
            maxItems = KeptNetworks.MAX_PROBE_ADDRESSES)
        @Nullable List<String> probeAddresses) {

  public static final String DEFAULT_NAMESPACE = "dr-test-isolated";

  @Rule(
      value =
          "self.runUid == oldSelf.runUid && has(self.nameSuffix) == has(oldSelf.nameSuffix) && (!has(self.nameSuffix) || self.nameSuffix == oldSelf.nameSuffix)",
      message = "only hold can be changed: create a new TestFailover")
  public record Shared(
      @Schema(value = "UID of the RecoveryRun.", minLength = 1, maxLength = 64) String runUid,
      @Schema(
              value =
                  "Appended to the names of the copies, to keep them apart from those of other namespaces.",
              pattern = "^-[a-z0-9]+$",
              maxLength = 16)
          @Nullable String nameSuffix,
      @Schema("While true, the disks are copied and no test VM starts.") boolean hold) {}

  /** The name of a group. */
  public record GroupReference(
      @Schema(
              value = "Name of the ProtectionGroup.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String name,
      @Schema(
              value =
                  "Namespace of the ProtectionGroup. Defaults to the namespace of "
                      + "the TestFailover.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          @Nullable String namespace) {}

  /** The checks of a test. */
  public record Verification(
      @Schema(
              value =
                  "Requires the guest agent to respond and report mounted file "
                      + "systems in each VM that runs one in production.",
              byDefault = "true")
          @Nullable Boolean dataConsistency,
      @Schema(
              value =
                  "Application checks. They run as Jobs in the test namespace "
                      + "after all VMs have passed verification.",
              maxItems = 16,
              key = "name")
          @Nullable List<Probe> probes) {}

  /** A check. Jobs find the copies by the names of their VMs. */
  @Rule(
      value = "[has(self.tcp), has(self.http), has(self.exec)].filter(one, one).size() == 1",
      message = "a probe must set exactly one of tcp, http and exec")
  @Rule(
      value = "has(self.exec) ? has(self.image) : has(self.vm)",
      message = "tcp and http probes require vm; exec probes require image")
  public record Probe(
      @Schema(
              value = "Name of the probe, shown in the report.",
              pattern = Names.LABEL,
              maxLength = 40)
          String name,
      @Schema(
              value = "Name of the VM to probe. Required for tcp and http probes.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String vm,
      @Schema("Succeeds if a TCP connection to the port can be opened.") @Nullable Tcp tcp,
      @Schema("Succeeds if an HTTP GET request returns the expected status.") @Nullable Http http,
      @Schema("Succeeds if the command exits with code 0.") @Nullable Exec exec,
      @Schema(
              value =
                  "Container image for the probe. Required for exec probes. For "
                      + "tcp and http probes, it must include bash and timeout, and "
                      + "defaults to docker.io/library/bash:5.2.",
              minLength = 1,
              maxLength = 512)
          @Nullable String image,
      @Schema(
              value = "Timeout in seconds. tcp and http probes retry until it expires.",
              min = 1,
              max = 300,
              byDefault = "30")
          @Nullable Integer timeoutSeconds) {

    public record Tcp(@Schema(value = "Port to connect to.", min = 1, max = 65535) int port) {}

    public record Http(
        @Schema(value = "Port to connect to.", min = 1, max = 65535) int port,
        @Schema(
                value = "Request path, including any query string.",
                pattern = "^/[!-~]*$",
                maxLength = 1024,
                byDefault = "\"/\"")
            @Nullable String path,
        @Schema(
                value =
                    "Expected HTTP status code. If unset, any code from 200 to 399 " + "succeeds.",
                min = 100,
                max = 599)
            @Nullable Integer status) {}

    public record Exec(
        @Schema(
                value = "Command and arguments. The command is not run in a shell.",
                minLength = 0,
                maxLength = 4096,
                minItems = 1,
                maxItems = 64)
            List<String> command) {}
  }
}
