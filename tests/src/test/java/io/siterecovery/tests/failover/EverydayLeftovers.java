package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.EverydayTruth.PVCS;
import static io.siterecovery.tests.failover.EverydayTruth.PVS;
import static io.siterecovery.tests.failover.EverydayTruth.SITES;
import static io.siterecovery.tests.failover.EverydayTruth.nameOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The disks of a namespace that none of its VMs uses, and the ways to free them. */
record EverydayLeftovers(EverydayWorld world, String namespace, Collection<EverydayVm> vms) {

  private static final Pattern COMMANDS = Pattern.compile("on (cluster\\d): ([^;]+)");

  /** The names of their PersistentVolumes. */
  Set<String> volumes() {
    Set<String> used =
        vms.stream()
            .flatMap(vm ->
                world.truth.claims(vm.site, vm).values().stream()
                    .map(claim -> nameOf(world.truth.volume(vm.site, namespace, claim))))
            .collect(Collectors.toSet());
    return SITES.stream()
        .flatMap(site -> world.truth.all(site, PVS).stream())
        .filter(volume -> volume.at("/spec/claimRef/namespace").asText().equals(namespace))
        .map(EverydayTruth::nameOf)
        .filter(volume -> !used.contains(volume))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** With LINSTOR, the status must list each of them with commands that free its space. */
  void free() {
    for (String volume : volumes()) {
      world.soon(() ->
          assertThat(!volumes().contains(volume) || !advice(volume).isEmpty())
              .as("the unused volume %s is gone or listed", volume)
              .isTrue());
      String resource =
          SITES.stream()
              .map(site -> world.truth.get(site, PVS, "", volume).at("/spec/csi/volumeHandle"))
              .map(JsonNode::asText)
              .max(String::compareTo)
              .orElseThrow();
      if (!isBeingReclaimed(volume)) {
        advice(volume).forEach(this::run);
      }
      world.soon(() -> {
        assertThat(volumes()).as("the unused volumes").doesNotContain(volume);
        assertThat(world.in.world.drbd().exists(resource)).as("%s exists", resource).isFalse();
      });
    }
  }

  private boolean isBeingReclaimed(String name) {
    return SITES.stream()
        .map(site -> world.truth.get(site, PVS, "", name))
        .allMatch(volume ->
            volume.isMissingNode()
                || (volume.at("/status/phase").asText().equals("Released")
                    && volume.at("/spec/persistentVolumeReclaimPolicy").asText().equals("Delete")));
  }

  private List<String> advice(String volume) {
    return world
        .claims
        .findings()
        .flatMap(finding -> finding.path("details").valueStream())
        .map(JsonNode::asText)
        .filter(line -> line.startsWith("To free " + namespace + "/") && line.contains(volume))
        .toList();
  }

  private void run(String advice) {
    for (Matcher step = COMMANDS.matcher(advice); step.find(); ) {
      world.paste(step.group(1), step.group(2));
    }
  }

  /** With the DRBD Operator, the manual says to delete a retired VM's PVCs at both sites. */
  void deleteClaimsOf(EverydayVm vm) {
    for (String site : SITES) {
      world.truth.all(site, PVCS).stream()
          .filter(claim -> claim.at("/metadata/namespace").asText().equals(namespace))
          .map(EverydayTruth::nameOf)
          .filter(claim -> claim.startsWith(vm.name + "-"))
          .forEach(claim -> deleteClaim(site, claim));
    }
  }

  void deleteClaim(String site, String claim) {
    world.at(site).ok("delete", "pvc", claim, "-n", namespace, "--ignore-not-found");
  }

  /** Gives up the previous data of a VM that runs on new disks, as the manual says. */
  void discard(EverydayVm vm, String volume) {
    world.soon(() -> assertThat(world.claims.findings(namespace).toString()).contains(volume));
    world.soon(() ->
        assertThat(world.truth.get(vm.standby(), PVS, "", volume).at("/status/phase").asText())
            .isIn("Released", ""));
    world.at(vm.standby()).ok("delete", "pv", volume, "--ignore-not-found");
    String reclaim = "{\"spec\": {\"persistentVolumeReclaimPolicy\": \"Delete\"}}";
    world.at(vm.site).ok("patch", "pv", volume, "-p", reclaim);
  }
}
