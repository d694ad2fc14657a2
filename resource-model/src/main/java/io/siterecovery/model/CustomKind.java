package io.siterecovery.model;

import static io.siterecovery.model.CustomKind.Trait.ALIAS;
import static io.siterecovery.model.CustomKind.Trait.AT_SITES;
import static io.siterecovery.model.CustomKind.Trait.DRBD_OPERATOR;
import static io.siterecovery.model.CustomKind.Trait.FINALIZER;
import static io.siterecovery.model.CustomKind.Trait.OPTIONAL;
import static io.siterecovery.model.CustomKind.Trait.REQUEST;

import io.siterecovery.model.crd.Crd;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes how the control plane handles one kind of custom resource. Each kind in {@link #ALL} is
 * watched in {@code dr-<d>}, published as facts, and compared again after a restore of etcd. Its
 * traits say what else applies, and a kind in {@link Crd#ALL} that is not listed here is {@link
 * Trait#OPTIONAL} only.
 */
public record CustomKind(ResourceKind resource, Set<Trait> traits) {

  /** What the control plane does for some kinds only. */
  public enum Trait {
    /** Also watched on both workload clusters. */
    AT_SITES,
    /** Another name for a kind, in the API group of an earlier product. */
    ALIAS,
    /**
     * Roles of earlier releases do not list the kind, so a missing permission must block neither
     * failovers nor the removal of a deployment. Every new kind needs this trait.
     */
    OPTIONAL,
    /** Only deployments with the DRBD Operator have objects of the kind. */
    DRBD_OPERATOR,
    /** Objects get our finalizer, which is removed when their deployment is removed. */
    FINALIZER,
    /** An object requests one operation, and records the user who requested it. */
    REQUEST
  }

  public static final List<CustomKind> ALL =
      withRemainingCrds(
          of(ResourceKind.PROTECTION_GROUP, AT_SITES, FINALIZER),
          of(ResourceKind.FAILOVER, AT_SITES, FINALIZER, REQUEST),
          of(ResourceKind.ALIAS_PROTECTION_GROUP, AT_SITES, ALIAS, FINALIZER),
          of(ResourceKind.ALIAS_FAILOVER, AT_SITES, ALIAS, FINALIZER, REQUEST),
          of(ResourceKind.TEST_FAILOVER, AT_SITES, OPTIONAL, FINALIZER, REQUEST),
          of(ResourceKind.PROTECTION_REQUEST, DRBD_OPERATOR, OPTIONAL, FINALIZER),
          of(ResourceKind.DRBD_REPLICATION_POLICY, DRBD_OPERATOR),
          of(ResourceKind.DRBD_VOLUME, AT_SITES, DRBD_OPERATOR),
          of(ResourceKind.ALIAS_PROTECTION_REQUEST, ALIAS, DRBD_OPERATOR),
          of(ResourceKind.ALIAS_DRBD_REPLICATION_POLICY, ALIAS, DRBD_OPERATOR),
          of(ResourceKind.GROUP_OWNERSHIP, FINALIZER),
          of(ResourceKind.PROTECTION_ZONE),
          of(ResourceKind.RECOVERY_PLAN, OPTIONAL),
          of(ResourceKind.RECOVERY_RUN, OPTIONAL, FINALIZER, REQUEST),
          of(ResourceKind.RECOVERY_DECISION, OPTIONAL, REQUEST));

  public CustomKind {
    traits = Set.copyOf(traits);
  }

  /** The kinds with a trait, in the order of {@link #ALL}. */
  public static List<ResourceKind> with(Trait trait) {
    return ALL.stream().filter(kind -> kind.has(trait)).map(CustomKind::resource).toList();
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  private static List<CustomKind> withRemainingCrds(CustomKind... listed) {
    Map<ResourceKind, CustomKind> all = new LinkedHashMap<>();
    for (CustomKind kind : listed) {
      all.put(kind.resource(), kind);
    }
    Crd.ALL.forEach(crd -> all.putIfAbsent(crd.kind(), of(crd.kind(), OPTIONAL)));
    return List.copyOf(all.values());
  }

  private static CustomKind of(ResourceKind resource, Trait... traits) {
    return new CustomKind(resource, Set.of(traits));
  }
}
