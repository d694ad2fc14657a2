package io.siterecovery.failover.definitions;

import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.group.membership.Provisioning;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import io.siterecovery.platform.Tenant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Computes the site-specific differences between a synced resource and its source. */
final class CopyAdaptation {

  static Adaptation of(
      DefinitionPair pair, Direction direction, GroupObservation observed, Tenant tenant) {
    Optional<Member> guest =
        pair.id().kind().equals(ResourceKind.VIRTUAL_MACHINE)
            ? observed
                .site(direction.from())
                .flatMap(site ->
                    site.members().stream().filter(m -> m.name().equals(pair.vm())).findAny())
            : Optional.empty();
    return new Adaptation(
        storageClasses(direction, tenant),
        guest.map(DefinitionPairs::macs).orElse(Map.of()),
        guest.flatMap(DefinitionPairs::firmware),
        guest.flatMap(DefinitionPairs::serial),
        localDiscs(pair, direction, observed));
  }

  /** CD-ROMs and new disks that exist at only one site. Each site keeps its own. */
  private static Set<String> localDiscs(
      DefinitionPair pair, Direction direction, GroupObservation observed) {
    Optional<Member> active =
        observed.site(direction.from()).flatMap(site -> site.member(pair.vm()));
    Optional<Member> standby =
        observed.site(direction.to()).flatMap(site -> site.member(pair.vm()));
    Set<String> claims = new HashSet<>();
    active.ifPresent(vm -> claims.addAll(vm.localDiscs()));
    standby.ifPresent(vm -> claims.addAll(vm.localDiscs()));
    if (active.isPresent() && standby.isPresent()) {
      Provisioning.finishedAfterFailover(standby.get(), active.get()).forEach(claims::add);
    }
    return claims;
  }

  private static Map<String, String> storageClasses(Direction direction, Tenant tenant) {
    Map<String, String> classes = new HashMap<>();
    boolean out = direction.from().equals(new ClusterId(tenant.primary()));
    var mappings = tenant.zone().storageClassMappings();
    if (mappings != null) {
      mappings.forEach(m ->
          classes.put(
              out ? m.primaryStorageClass() : m.drStorageClass(),
              out ? m.drStorageClass() : m.primaryStorageClass()));
    }
    return classes;
  }

  private CopyAdaptation() {}
}
