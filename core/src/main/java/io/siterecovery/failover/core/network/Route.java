package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An Ingress, an OpenShift Route or an HTTPRoute. */
public record Route(ResourceKind kind, JsonNode object) {
  public static final List<ResourceKind> KINDS =
      List.of(ResourceKind.INGRESS, ResourceKind.ROUTE, ResourceKind.HTTP_ROUTE);

  /** Names of the Services in the route's own namespace that it forwards to. */
  List<String> backends() {
    JsonNode spec = object.path("spec");
    if (kind.equals(ResourceKind.INGRESS)) {
      return spec.findValues("service").stream()
          .map(service -> service.path("name").asText())
          .toList();
    }
    String namespace = object.at("/metadata/namespace").asText();
    Stream<JsonNode> references =
        kind.equals(ResourceKind.ROUTE)
            ? Stream.concat(
                Stream.of(spec.path("to")), spec.path("alternateBackends").valueStream())
            : spec.path("rules")
                .valueStream()
                .flatMap(rule -> rule.path("backendRefs").valueStream());
    return references
        .filter(to -> to.path("kind").asText("Service").equals("Service"))
        .filter(to -> to.path("namespace").asText(namespace).equals(namespace))
        .map(to -> to.path("name").asText())
        .toList();
  }

  /**
   * Why the route may not be copied: at the other site it could receive traffic for someone else's
   * names.
   */
  public Optional<String> refusal(DnsSuffixes granted) {
    return hosts()
        .filter(host -> !granted.covers(host))
        .findFirst()
        .map(host ->
            host.isEmpty()
                ? "it would receive traffic for any host. Give it host names"
                : "its host " + granted.refusal(host));
  }

  /**
   * The hosts that an OpenShift router has given a Route. They depend on the cluster's domain,
   * unless the Route has its own.
   */
  public List<String> servedHosts() {
    return object
        .at("/status/ingress")
        .valueStream()
        .map(router -> router.path("host").asText())
        .filter(host -> !host.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** An empty name stands for any host. OpenShift generates a name for a Route that has none. */
  private Stream<String> hosts() {
    JsonNode spec = DefinitionCopy.asItIs(kind, object).path("spec");
    if (kind.equals(ResourceKind.ROUTE)) {
      String host = spec.path("host").asText();
      // A wildcard Route also serves the siblings of its host.
      boolean wildcard = spec.path("wildcardPolicy").asText().equals("Subdomain");
      return wildcard
          ? Stream.of(host.replaceFirst("^[^.]+", "*"))
          : Stream.of(host).filter(name -> !name.isEmpty());
    }
    if (kind.equals(ResourceKind.HTTP_ROUTE)) {
      return spec.path("hostnames").isEmpty()
          ? Stream.of("")
          : spec.path("hostnames").valueStream().map(JsonNode::asText);
    }
    return Stream.concat(
        spec.path("rules").isEmpty()
            ? Stream.of("")
            : spec.path("rules").valueStream().map(rule -> rule.path("host").asText()),
        spec.path("tls")
            .valueStream()
            .flatMap(tls -> tls.path("hosts").valueStream())
            .map(JsonNode::asText));
  }

  /**
   * Why no controller serves the route; empty if one does. This needs no endpoints, so it also
   * works at the standby site.
   */
  public Optional<String> notAdmitted() {
    JsonNode status = object.path("status");
    if (kind.equals(ResourceKind.INGRESS)) {
      return status.at("/loadBalancer/ingress").isEmpty()
          ? Optional.of("it has no address. Check that a controller serves its ingress class")
          : Optional.empty();
    }
    boolean isOpenShift = kind.equals(ResourceKind.ROUTE);
    List<JsonNode> verdicts =
        status
            .path(isOpenShift ? "ingress" : "parents")
            .valueStream()
            .flatMap(parent -> parent.path("conditions").valueStream())
            .filter(condition ->
                condition.path("type").asText().equals(isOpenShift ? "Admitted" : "Accepted"))
            .toList();
    if (verdicts.stream().anyMatch(verdict -> verdict.path("status").asText().equals("True"))) {
      return Optional.empty();
    }
    return Optional.of(
        verdicts.isEmpty()
            ? "it has no status. Check that its %s exists"
                .formatted(isOpenShift ? "router" : "Gateway")
            : "its status is " + verdicts.getFirst().path("reason").asText("not admitted"));
  }
}
