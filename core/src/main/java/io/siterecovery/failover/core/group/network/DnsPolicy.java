package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsName;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the content of a group's DNSEndpoint. It follows from the GroupOwnership and the group's
 * spec, so it needs nothing from either site.
 *
 * <p>Safety: the object carries a fencing token, and is never changed by a decision from an earlier
 * epoch.
 */
public final class DnsPolicy {
  /**
   * The names that a group asks for.
   *
   * @param published those that its DNSEndpoint has
   */
  public record Request(
      GroupId group, Instant createdAt, Set<String> names, Set<String> published) {}

  /**
   * @param write the object to create, or a merge patch that fails if the stored one has changed
   * @param records what the names are to resolve to
   * @param refusals why other names are not published
   */
  public record Decision(
      Optional<ObjectNode> write, List<DnsRecord> records, List<String> refusals) {}

  /**
   * Empty while the records must stay as they are: the group is between sites, or its active site
   * is in doubt.
   *
   * @param namespace the deployment's on the quorum cluster
   * @param requests of all groups of the deployment
   */
  public static Optional<Decision> decide(
      GroupObservation observed,
      String namespace,
      Optional<JsonNode> stored,
      Collection<Request> requests) {
    if (observed.ownership().isEmpty()
        || !observed.quorumClusterListed()
        || observed.frozenBy().isPresent()) {
      return Optional.empty();
    }
    ObservedOwnership current = observed.ownership().get();
    FencingToken token = current.ownership().fencingToken(observed.deployment(), observed.group());
    Optional<FencingToken> storedToken =
        stored
            .filter(object -> isOwnedBy(object, current))
            .flatMap(
                object -> FencingToken.parse(ObjectSummary.annotation(object, ApiGroups.CLAIM)));
    // A deleted group may be recreated in a moment, so its names are released only with its
    // VMs.
    boolean isReleased =
        observed.definition().isEmpty() && current.ownership().owner() instanceof Owner.Unclaimed;
    if (storedToken.filter(other -> other.epoch() > token.epoch()).isPresent()
        || !(isReleased
            || (observed.activeSite().isPresent() && observed.definition().isPresent()))) {
      return Optional.empty();
    }
    List<DnsRecord> records = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (DnsName name : NetworkFeatures.of(observed).dns()) {
      boolean atPrimary =
          observed.activeSite().orElseThrow().equals(observed.sites().getFirst().cluster());
      refusal(observed, name, requests)
          .ifPresentOrElse(
              refusals::add,
              () ->
                  records.addAll(
                      DnsRecord.of(
                          name, atPrimary ? name.targets().primary() : name.targets().dr())));
    }
    ArrayNode endpoints = JsonNodeFactory.instance.arrayNode();
    records.forEach(record -> endpoints.add(record.toJson()));
    // A new epoch is written even if the targets are the same, so that a delayed older write
    // fails.
    boolean isCurrent =
        records.isEmpty()
            ? stored.map(DnsPolicy::published).orElse(Set.of()).isEmpty()
            : storedToken.filter(other -> other.epoch() == token.epoch()).isPresent()
                && stored.orElseThrow().at("/spec/endpoints").equals(endpoints);
    FencingToken highest = storedToken.filter(other -> other.isHigherThan(token)).orElse(token);
    return Optional.of(
        new Decision(
            isCurrent
                ? Optional.empty()
                : Optional.of(
                    object(observed.group(), namespace, current, highest, stored, endpoints)),
            records,
            refusals));
  }

  /** Whether external-dns has read the current spec of a DNSEndpoint. */
  public static boolean isObserved(JsonNode object) {
    return object.at("/status/observedGeneration").asLong()
        == object.at("/metadata/generation").asLong();
  }

  /** The names in a DNSEndpoint. */
  public static Set<String> published(JsonNode object) {
    return Set.copyOf(object.at("/spec/endpoints").findValuesAsText("dnsName"));
  }

  /**
   * The epoch starts again with a new GroupOwnership, so a token counts only for the one that owns
   * the object.
   */
  private static boolean isOwnedBy(JsonNode object, ObservedOwnership current) {
    return object.at("/metadata/ownerReferences").findValuesAsText("uid").contains(current.uid());
  }

  /** A name belongs to the group that has published it, and otherwise to the older one. */
  private static Optional<String> refusal(
      GroupObservation observed, DnsName name, Collection<Request> requests) {
    DnsSuffixes domains = observed.network().domains();
    if (!domains.covers(name.name())) {
      return Optional.of(domains.refusal(name.name()));
    }
    return DnsRecord.fault(name)
        .map(why -> name.name() + ": " + why)
        .or(() ->
            requests.stream()
                .filter(request -> request.names().contains(name.name()))
                .min(
                    Comparator.comparing(
                            (Request request) -> !request.published().contains(name.name()))
                        .thenComparing(Request::createdAt)
                        .thenComparing(request -> request.group().toString()))
                .filter(first -> !first.group().equals(observed.group()))
                .map(first ->
                    first.group().namespace().equals(observed.group().namespace())
                        ? "%s belongs to the group %s. Remove it from one of the two groups"
                            .formatted(name.name(), first.group())
                        : "%s belongs to a group of another namespace. Choose another name, or ask the deployment's administrator"
                            .formatted(name.name())));
  }

  private static ObjectNode object(
      GroupId group,
      String namespace,
      ObservedOwnership owner,
      FencingToken token,
      Optional<JsonNode> stored,
      ArrayNode endpoints) {
    ObjectNode object =
        JsonNodeFactory.instance
            .objectNode()
            .put("apiVersion", ResourceKind.DNS_ENDPOINT.apiVersion())
            .put("kind", ResourceKind.DNS_ENDPOINT.kind());
    ObjectNode metadata =
        object.putObject("metadata").put("name", group.ownershipName()).put("namespace", namespace);
    stored.ifPresent(
        before -> metadata.set("resourceVersion", before.at("/metadata/resourceVersion")));
    metadata.putObject("annotations").put(ApiGroups.CLAIM, token.toString());
    metadata
        .putArray("ownerReferences")
        .addObject()
        .put("apiVersion", ResourceKind.GROUP_OWNERSHIP.apiVersion())
        .put("kind", ResourceKind.GROUP_OWNERSHIP.kind())
        .put("name", group.ownershipName())
        .put("uid", owner.uid());
    object.putObject("spec").set("endpoints", endpoints);
    return object;
  }

  private DnsPolicy() {}
}
