package io.siterecovery.failover.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.stream.Stream;

/** Finds the PVCs below the DRBD Operator's disks in one namespace of a site. No VM names them. */
public record OperatorPvcs(TenantView view, String cluster, String namespace) {

  /** The backing PVC and the metadata PVC of a DRBDVolume, if they are being deleted. */
  public List<String> terminating(CustomResourceFact volume) {
    JsonNode status = volume.status();
    return Stream.of(
            status.path("backingPVC").asText(),
            OperatorModel.metadataClaim(status.path("drbdResource").asText()))
        .filter(claim -> !volume.meta().deleting() && isTerminating(claim))
        .toList();
  }

  List<String> terminatingBelow(String frontend) {
    return view.list(cluster, ResourceKind.DRBD_VOLUME, namespace).values().stream()
        .filter(CustomResourceFact.class::isInstance)
        .map(CustomResourceFact.class::cast)
        .filter(volume -> volume.status().path("frontendPVC").asText().equals(frontend))
        .flatMap(volume -> terminating(volume).stream())
        .toList();
  }

  private boolean isTerminating(String claim) {
    return view.get(
            PersistentVolumeClaimFact.class,
            cluster,
            ResourceKind.PERSISTENT_VOLUME_CLAIM,
            namespace,
            claim)
        .filter(pvc -> pvc.meta().deleting())
        .isPresent();
  }
}
