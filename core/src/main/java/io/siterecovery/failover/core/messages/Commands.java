package io.siterecovery.failover.core.messages;

import io.siterecovery.common.OutOfService;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.model.ApiGroups;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Composes every command line that a message asks a user to run. */
public final class Commands {

  public static final String LIST_GROUPS = "kubectl get pg -A";
  public static final String LIST_ZONES = "kubectl get protectionzones -A";
  public static final String DESCRIBE_ATTACHMENTS = "kubectl describe volumeattachments";
  public static final String UNFREEZE = "pgctl unfreeze";

  /** Says where to run a command, as in {@code run on cluster2: kubectl get pg -A}. */
  public static String runOn(ClusterId cluster, String command) {
    return "run on " + cluster + ": " + command;
  }

  public static String runOnQuorumCluster(String command) {
    return "run on the quorum cluster: " + command;
  }

  public static String describeGroup(GroupId group) {
    return "kubectl describe pg " + named(group);
  }

  public static String editGroup(GroupId group) {
    return "kubectl edit pg " + named(group);
  }

  /** Discards this ProtectionGroup's spec in favor of its counterpart's. */
  public static String adoptGroup(String name, String namespace) {
    return "kubectl annotate pg %s -n %s %s=true".formatted(name, namespace, ApiGroups.ADOPT);
  }

  public static String stopVm(String vm, String namespace) {
    return "virtctl stop %s -n %s".formatted(vm, namespace);
  }

  public static String startVm(String vm, String namespace) {
    return "virtctl start %s -n %s".formatted(vm, namespace);
  }

  public static String describeVmis(String namespace) {
    return "kubectl describe vmi -n " + namespace;
  }

  public static String describeVmi(String vm, String namespace) {
    return "kubectl describe vmi %s -n %s".formatted(vm, namespace);
  }

  public static String unpause(String vm, String namespace) {
    return "virtctl unpause vmi %s -n %s".formatted(vm, namespace);
  }

  public static String returnToService(String node) {
    return "kubectl taint node %s %s-".formatted(node, OutOfService.TAINT);
  }

  public static String recoverNodes(Collection<String> nodes) {
    return "pgctl node recover " + String.join(" ", nodes);
  }

  public static String listPods(String namespace, String node) {
    return "kubectl get pods -n %s --field-selector spec.nodeName=%s".formatted(namespace, node);
  }

  public static String describeNode(String node) {
    return "kubectl describe node " + node;
  }

  /** Makes KubeVirt schedule a VM on a node other than these. */
  public static String reschedule(String vm, String namespace, Collection<String> nodes) {
    return "kubectl cordon %s && kubectl delete vmi %s -n %s"
        .formatted(String.join(" ", nodes), vm, namespace);
  }

  /** Stops KubeVirt from using a PVC for a VM's TPM and EFI state. */
  public static String unlabelStatePvc(String pvc, String namespace) {
    return "kubectl label pvc %s -n %s persistent-state-for-".formatted(pvc, namespace);
  }

  /** Lets a Released PV bind to a new PVC of the same name. */
  public static String rebindPv(String pv) {
    return patch("pv " + pv, "{\"spec\":{\"claimRef\":{\"uid\":null,\"resourceVersion\":null}}}");
  }

  /**
   * Sets a group's active site manually.
   *
   * @param running whether to record that the VMs should keep running
   * @param resourceVersion makes the patch fail if the GroupOwnership has changed since
   */
  public static String setActiveSite(
      GroupId group,
      String deployment,
      ClusterId site,
      long epoch,
      boolean running,
      Optional<String> resourceVersion) {
    return patch(
        ownership(group, deployment),
        "{\"spec\":{\"holder\":{\"at\":\"%s\",\"moving\":null,\"unclaimed\":null},\"epoch\":%d,\"operation\":null,\"operationName\":null%s}%s}"
            .formatted(
                site,
                epoch,
                running ? ",\"meant\":\"running\"" : "",
                resourceVersion
                    .map(",\"metadata\":{\"resourceVersion\":\"%s\"}"::formatted)
                    .orElse("")));
  }

  public static String runEmergency(GroupId group, ClusterId target) {
    return "run: pgctl failover %s --to %s --emergency".formatted(named(group), target);
  }

  public static String runForcedEmergency(GroupId group, ClusterId target) {
    return runEmergency(group, target) + " --force";
  }

  /** Cancels a Failover in the namespace in which the user created it. */
  public static String runCancel(HistoryEntry failover) {
    String[] origin = failover.origin().split("/", 2);
    return "run: pgctl cancel %s -n %s".formatted(failover.name(), origin[origin.length - 1]);
  }

  /** The command that {@code pgctl status} and the runbook give for a lost site. */
  public static String recoverSite(ClusterId lost) {
    return "pgctl failover --all --from " + lost + " --emergency";
  }

  public static String forceFailover(GroupId group) {
    return "pgctl failover " + named(group) + " --emergency --force";
  }

  public static String listSnapshots(GroupId group, String vm) {
    return listSnapshots(group.namespace(), vm);
  }

  public static String listSnapshots(String namespace, String vm) {
    return "pgctl restore %s -n %s --list".formatted(vm, namespace);
  }

  /**
   * Restores a VM to the snapshot of a time.
   *
   * @param disks empty for all
   */
  public static String restore(
      String namespace, String vm, Instant at, List<String> disks, boolean copyOnly) {
    return "pgctl restore %s -n %s --at %s".formatted(vm, namespace, at)
        + (disks.isEmpty() ? "" : " --disk " + String.join(",", disks))
        + (copyOnly ? " --copy-only" : "");
  }

  public static String restoreLatest(String namespace, String vm) {
    return "pgctl restore %s -n %s --at latest".formatted(vm, namespace);
  }

  public static String protect(String vm, String namespace) {
    return "pgctl protect %s -n %s".formatted(vm, namespace);
  }

  public static String reprotect(GroupId group) {
    return "pgctl reprotect " + named(group);
  }

  public static String reprotectDiscarding(GroupId group) {
    return reprotect(group) + " --discard";
  }

  public static String test(GroupId group) {
    return "pgctl test " + named(group);
  }

  public static String replaceCredential(String deployment, ClusterId site) {
    return "pgctl deployment replace-credential %s --site %s".formatted(deployment, site);
  }

  /** Prints a section of the runbook. */
  public static String explain(String topic) {
    return "pgctl explain " + topic;
  }

  /** Piraeus nodes have neither drbdadm nor, as a rule, a shell. */
  public static String inSatellite(String node, String command) {
    return "kubectl exec -n piraeus-datastore ds/linstor-satellite.%s -c linstor-satellite -- %s"
        .formatted(node, command);
  }

  /** Without the variable, drbdadm does not find its host in the configuration. */
  public static String drbdadmInSatellite(String node, String command) {
    return inSatellite(node, "env __DRBD_NODE__=" + node + " " + command);
  }

  private static String named(GroupId group) {
    return group.name() + " -n " + group.namespace();
  }

  private static String ownership(GroupId group, String deployment) {
    return "groupownership " + group.ownershipName() + " -n dr-" + deployment;
  }

  private static String patch(String object, String json) {
    return "kubectl patch " + object + " --type merge -p '" + json + "'";
  }

  private Commands() {}
}
