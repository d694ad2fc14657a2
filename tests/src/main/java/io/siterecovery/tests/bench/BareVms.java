package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.bench.Fleet.Group;
import java.time.Duration;
import java.util.List;

/**
 * The floor of a failover: a client stops and starts the same VMs at their active site. The control
 * plane must be down, because it would revert the change.
 */
record BareVms(BareApi site, List<Group> groups) {

  private static final String KUBEVIRT = "/apis/kubevirt.io/v1/";
  private static final String INSTANCES = KUBEVIRT + "virtualmachineinstances";
  private static final String ATTACHMENTS = "/apis/storage.k8s.io/v1/volumeattachments";

  /** Returns the time until all VMs run. */
  Duration start() {
    List<String> vms = vms();
    try (WatchedCollection instances = new WatchedCollection(site, INSTANCES)) {
      return Bench.timed(() -> {
        setRunStrategy(vms, "Always");
        instances.untilEach(
            "running VMs", vms, vmi -> vmi.at("/status/phase").asText().equals("Running"));
      });
    }
  }

  /** Returns the time until all VMs are stopped and their disks are detached. */
  Duration stop() {
    List<String> vms = vms();
    try (WatchedCollection instances = new WatchedCollection(site, INSTANCES);
        WatchedCollection attachments = new WatchedCollection(site, ATTACHMENTS)) {
      // Each VM has one disk.
      int others = site.get(ATTACHMENTS).path("items").size() - vms.size();
      return Bench.timed(() -> {
        setRunStrategy(vms, "Halted");
        instances.untilEach("stopped VMs", vms, JsonNode::isMissingNode);
        attachments.until("detached disks", all -> all.size() <= others);
      });
    }
  }

  /** As {@code namespace/name}. */
  private List<String> vms() {
    return groups.stream()
        .flatMap(group -> group.vms().stream().map(vm -> group.deployment() + "/" + vm))
        .toList();
  }

  private void setRunStrategy(List<String> vms, String strategy) {
    String patch = "{\"spec\": {\"running\": null, \"runStrategy\": \"" + strategy + "\"}}";
    BareApi.forEach(
        vms,
        vm -> site.merge(KUBEVIRT + "namespaces/" + vm.replace("/", "/virtualmachines/"), patch));
  }
}
