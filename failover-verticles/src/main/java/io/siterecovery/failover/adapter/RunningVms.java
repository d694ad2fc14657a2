package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is still running directly from an API server, because facts from a watch may be stale.
 */
public final class RunningVms {

  /**
   * Finds the VMIs, launcher pods and VolumeAttachments that remain of these VMs, and other pods on
   * their disks. The fence does not stop a pod that exists. It has no attachment while it waits for
   * a node, or if its volume is local.
   *
   * @param claims PVCs of these VMs, each with the name of its VM
   * @param volumes PersistentVolumes of these VMs, each with the name of its VM
   */
  public static Future<SourceInspection> inspect(
      KubernetesApi cluster,
      String namespace,
      Set<String> vms,
      Map<String, String> claims,
      Map<String, String> volumes) {
    Map<String, String> owners = new ConcurrentHashMap<>();
    Map<String, String> hosts = new ConcurrentHashMap<>();
    Future<List<String>> instances =
        cluster.find(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            namespace,
            null,
            instance ->
                vms.contains(instance.at("/metadata/name").asText())
                    && !isFinal(instance)
                    && isOn(instance, "/status/nodeName", hosts));
    Future<List<String>> pods =
        cluster.find(
            ResourceKind.POD,
            namespace,
            null,
            pod ->
                !isFinal(pod)
                    && isOf(ownerOf(pod, vms, claims), pod, owners)
                    && isOn(pod, "/spec/nodeName", hosts));
    Future<List<String>> attachments =
        cluster.find(
            ResourceKind.VOLUME_ATTACHMENT,
            null,
            null,
            attachment -> {
              String volume = attachment.at("/spec/source/persistentVolumeName").asText();
              return isOf(volumes.get(volume), attachment, owners)
                  && isOn(attachment, "/spec/nodeName", hosts);
            });
    return Future.all(instances, pods, attachments)
        .map(_ ->
            new SourceInspection(
                instances.result(), pods.result(), attachments.result(), owners, hosts));
  }

  /**
   * The pods that a fence with these entries would have refused, each with the PVC that it uses, or
   * would use once it exists.
   *
   * @param entries {@link FenceEntries} of PVCs
   * @param which selects among the pods that have not finished
   */
  public static Future<Map<String, String>> podsOn(
      KubernetesApi cluster, String namespace, Set<String> entries, Predicate<JsonNode> which) {
    Map<String, String> used = new ConcurrentHashMap<>();
    return cluster
        .find(
            ResourceKind.POD,
            namespace,
            null,
            pod ->
                !isFinal(pod)
                    && which.test(pod)
                    && isOf(claimOf(pod, claim -> isFenced(pod, claim, entries)), pod, used))
        .map(used);
  }

  private static boolean isFenced(JsonNode pod, String claim, Set<String> entries) {
    boolean isHolder = pod.at("/metadata/labels").has("drbd.io/resource");
    return entries.contains(FenceEntries.ofClaim(claim))
        || (!isHolder && entries.contains(FenceEntries.ofBacking(claim)));
  }

  /** Whether a pod would stay after these VMs have stopped. */
  public static boolean outlasts(JsonNode pod, Set<String> vms) {
    return !isLauncher(pod, vms)
        && !componentOf(pod).equals("hotplug-disk")
        && !pod.path("metadata").hasNonNull("deletionTimestamp");
  }

  private static @Nullable String ownerOf(
      JsonNode pod, Set<String> vms, Map<String, String> claims) {
    if (isLauncher(pod, vms)) {
      return vmOf(pod);
    }
    String claim = claimOf(pod, claims::containsKey);
    return claim == null ? null : claims.get(claim);
  }

  private static boolean isLauncher(JsonNode pod, Set<String> vms) {
    return componentOf(pod).equals("virt-launcher") && vms.contains(vmOf(pod));
  }

  private static String componentOf(JsonNode pod) {
    return pod.at("/metadata/labels").path("kubevirt.io").asText();
  }

  private static @Nullable String claimOf(JsonNode pod, Predicate<String> which) {
    return pod.at("/spec/volumes").findValuesAsText("claimName").stream()
        .filter(which)
        .findFirst()
        .orElse(null);
  }

  /** Records the VM or PVC that was found for an object, and returns whether one was. */
  private static boolean isOf(@Nullable String owner, JsonNode object, Map<String, String> owners) {
    if (owner != null) {
      owners.put(object.at("/metadata/name").asText(), owner);
    }
    return owner != null;
  }

  /** Records the node of an object. If a VM has objects on two nodes, its node is unknown. */
  private static boolean isOn(JsonNode object, String field, Map<String, String> hosts) {
    hosts.merge(
        object.at("/metadata/name").asText(),
        object.at(field).asText(""),
        (one, other) -> one.equals(other) ? one : "");
    return true;
  }

  public static boolean isFinal(JsonNode object) {
    String phase = object.at("/status/phase").asText();
    return phase.equals("Succeeded") || phase.equals("Failed");
  }

  /**
   * The VM of a launcher pod. Up to KubeVirt 1.6, the label contains the guest's hostname, so it is
   * only a fallback.
   */
  public static String vmOf(JsonNode pod) {
    String domain = pod.at("/metadata/annotations").path("kubevirt.io/domain").asText();
    if (!domain.isEmpty()) {
      return domain;
    }
    JsonNode labels = pod.at("/metadata/labels");
    return labels.path("vmi.kubevirt.io/id").asText(labels.path("vm.kubevirt.io/name").asText(""));
  }

  private RunningVms() {}
}
