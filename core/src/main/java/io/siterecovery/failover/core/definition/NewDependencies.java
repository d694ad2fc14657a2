package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.References;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what an edited VM needs and its previous definition did not. The standby site keeps that
 * definition until it has all of it, so that an edit never makes a VM unrecoverable.
 *
 * @param source the VM at the active site
 * @param wanted its definition for the standby site
 * @param found the VM at the standby site
 */
record NewDependencies(JsonNode source, JsonNode wanted, JsonNode found) {
  private static final String VOLUMES = "/spec/template/spec/volumes";

  List<ObjectRef> missing(Predicate<ObjectRef> isAvailable) {
    Set<ObjectRef> before = needs(found).collect(Collectors.toSet());
    return Stream.concat(
            needs(wanted).filter(id -> !before.contains(id) && !isAvailable.test(id)),
            omittedReplacements())
        .distinct()
        .toList();
  }

  /** PVCs that the copy omits although they take the place of a disk, such as a container disk. */
  private Stream<ObjectRef> omittedReplacements() {
    Set<String> dropped = new HashSet<>();
    found
        .at("/spec/template/spec/domain/devices/disks")
        .valueStream()
        .filter(drive -> !drive.has("cdrom"))
        .forEach(drive -> dropped.add(drive.path("name").asText()));
    wanted.at(VOLUMES).forEach(volume -> dropped.remove(volume.path("name").asText()));
    return pvcs(
        source
            .at(VOLUMES)
            .valueStream()
            .filter(volume -> dropped.contains(volume.path("name").asText())));
  }

  private Stream<ObjectRef> needs(JsonNode vm) {
    return Stream.concat(
        pvcs(vm.at(VOLUMES).valueStream()),
        References.of(vm).stream()
            .filter(one -> !one.optional())
            .map(one -> new ObjectRef(one.kind(), one.namespace(), one.name())));
  }

  private Stream<ObjectRef> pvcs(Stream<JsonNode> volumes) {
    String namespace = source.at("/metadata/namespace").asText();
    return volumes
        .map(DefinitionCopy::claimOf)
        .filter(claim -> !claim.isEmpty())
        .map(claim -> new ObjectRef(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, claim));
  }
}
