package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.SiteAssigned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The intended network differences between one object and its copy.
 *
 * @param addresses annotations that request addresses; empty while they are not known, in which
 *     case the copy keeps the ones it has
 * @param generatesNetworks whether user-defined networks are synced, so that the networks which
 *     they generate must not be
 */
public record NetworkAdaptation(
    NetworkMap map,
    Optional<Map<String, String>> addresses,
    DnsSuffixes hosts,
    boolean generatesNetworks) {
  public static final NetworkAdaptation NONE =
      new NetworkAdaptation(NetworkMap.NONE, Optional.of(Map.of()), DnsSuffixes.NONE, false);

  /**
   * external-dns ignores objects that name another controller. Its prefix has changed, so both are
   * set.
   */
  private static final Map<String, String> UNPUBLISHED =
      Map.of(
          "external-dns.alpha.kubernetes.io/controller", "site-recovery",
          "external-dns.kubernetes.io/controller", "site-recovery");

  private static final String TEMPLATE = "/spec/template";
  private static final String ADDRESS = "loadBalancerIP";

  /** Why the object must not be copied; empty if it may be. */
  public Optional<String> refusal(ResourceKind kind, JsonNode source) {
    if (Route.KINDS.contains(kind)) {
      return new Route(kind, source).refusal(hosts);
    }
    return Stream.of("UserDefinedNetwork", "ClusterUserDefinedNetwork")
        .filter(_ -> generatesNetworks && kind.equals(ResourceKind.NETWORK_ATTACHMENT))
        .flatMap(
            owner -> ObjectSummary.owner(source, owner).map(name -> owner + " " + name).stream())
        .findFirst()
        .map("%s generates it, and has not done so at the other site"::formatted);
  }

  /**
   * Adapts the definition that the other site is to have.
   *
   * @param found the object at the other site
   * @param isCopy whether that object is, or will be, Site Recovery's. A user's object gets no
   *     additions
   */
  public void apply(
      ResourceKind kind,
      ObjectNode wanted,
      JsonNode source,
      Optional<JsonNode> found,
      boolean isCopy) {
    boolean isVm = kind.equals(ResourceKind.VIRTUAL_MACHINE);
    if (!isVm && !ResourceKind.NETWORKING.contains(kind)) {
      return;
    }
    AddedAnnotations.remove(kind, wanted, source);
    JsonNode unmapped = wanted.deepCopy();
    names(map, source).rewrite(kind, wanted);
    if (isCopy) {
      AddedAnnotations.add(kind, wanted, additions(kind, found));
      // An address goes only from an original to its copy, so no site's choice ever comes
      // back.
      new SiteAssigned(source)
          .ownersAddress()
          .ifPresent(address -> wanted.withObject("/spec").put(ADDRESS, address));
    } else if (isVm && found.isPresent()) {
      keepSpelling(wanted, unmapped, found.get());
    }
  }

  private Map<String, String> additions(ResourceKind kind, Optional<JsonNode> found) {
    Map<String, String> added =
        new TreeMap<>(
            addresses
                .or(() -> found.map(copy -> AddedAnnotations.of(kind, copy)))
                .orElse(Map.of()));
    if (kind.equals(ResourceKind.SERVICE) || Route.KINDS.contains(kind)) {
      added.putAll(UNPUBLISHED);
    }
    return added;
  }

  /**
   * Leaves a user's VM as it is wherever it maps to what the source has. Mapping back would not be
   * exact, because a name can be spelled in several ways.
   */
  private void keepSpelling(ObjectNode wanted, JsonNode unmapped, JsonNode original) {
    ObjectNode mapped = original.deepCopy();
    names(map.reversed(), original).rewrite(ResourceKind.VIRTUAL_MACHINE, mapped);
    String networks = TEMPLATE + "/spec/networks";
    List<JsonNode> asCopied = mapped.at(networks).valueStream().toList();
    for (int i = 0; i < unmapped.at(networks).size(); i++) {
      int unedited = asCopied.indexOf(unmapped.at(networks).get(i));
      if (unedited >= 0) {
        wanted.withArray(networks).set(i, original.at(networks).get(unedited).<JsonNode>deepCopy());
      }
    }
    String metadata = TEMPLATE + "/metadata";
    if (wanted.at(TEMPLATE) instanceof ObjectNode template
        && wanted.at(metadata).isObject()
        && withoutEmpty(mapped.at(metadata)).equals(withoutEmpty(unmapped.at(metadata)))) {
      ObjectNode own = DefinitionCopy.asItIs(ResourceKind.VIRTUAL_MACHINE, original);
      if (own.at(metadata).isMissingNode()) {
        template.remove("metadata");
      } else {
        template.set("metadata", own.at(metadata));
      }
    }
  }

  private static Map<String, JsonNode> withoutEmpty(JsonNode metadata) {
    return metadata
        .propertyStream()
        .filter(field -> field.getValue().isTextual() || !field.getValue().isEmpty())
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /**
   * Lets a comparison see what was added to the copy, so that additions which are no longer wanted
   * are removed.
   */
  public static void compareAdditions(
      ResourceKind kind, ObjectNode wanted, ObjectNode form, JsonNode found) {
    Map<String, String> added =
        ResourceKind.NETWORKING.contains(kind) ? AddedAnnotations.of(kind, found) : Map.of();
    if (!added.isEmpty()) {
      AddedAnnotations.add(kind, form, added);
      wanted.withObject("/metadata/annotations");
    }
    // Unless the copy's site assigned the address, it follows the original's, also when that is
    // removed.
    boolean follows =
        wanted.path("spec").has(ADDRESS)
            || (!added.isEmpty() && new SiteAssigned(found).isAddressFromAuthor());
    if (follows && found.path("spec").has(ADDRESS)) {
      form.withObject("/spec").set(ADDRESS, found.path("spec").get(ADDRESS));
    }
  }

  private static NetworkNames names(NetworkMap map, JsonNode object) {
    return new NetworkNames(map, object.at("/metadata/namespace").asText());
  }
}
