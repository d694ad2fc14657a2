package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The objects that a route or Service refers to. Only those of its own namespace are ever copied,
 * because its author may have no rights in another one.
 */
public final class RouteNeeds {
  /** A Secret or ConfigMap. */
  public record Need(ResourceKind kind, String name) {}

  /** Each ingress controller has its own prefix, but they agree on how such keys end. */
  private static final Pattern SECRET =
      Pattern.compile("(?i).*(secret(s|-?name)?|/jwt-key|/(server|client)-(ca|crt|cert))");

  /** The Secrets that OpenShift generates at each site. */
  private static final String GENERATED = "/serving-cert-secret-name";

  private static final Pattern CONFIG_MAP =
      Pattern.compile(".*(configmaps?|/auth-proxy-set-headers|/custom-headers)");
  private static final Pattern CUSTOM_RESOURCE =
      Pattern.compile(
          ".*/(router[.](middlewares|tls[.]options)|service[.]serverstransport|plugins|plugin-config-name|policies|managed-certificates|backend-config|auth-idp-oidc)");
  private static final Pattern NAME =
      Pattern.compile("(?:([a-z0-9-]{1,63})/)?([a-z0-9][a-z0-9.-]{0,252})");

  private final String namespace;
  private final Set<Need> copied = new LinkedHashSet<>();
  private final Set<String> services = new TreeSet<>();
  private final Set<String> manual = new TreeSet<>();

  public RouteNeeds(ResourceKind kind, JsonNode object) {
    this.namespace = object.at("/metadata/namespace").asText();
    if (Route.KINDS.contains(kind)) {
      services.addAll(new Route(kind, object).backends());
      readSpec(object.path("spec"));
    }
    if (Route.KINDS.contains(kind) || kind.equals(ResourceKind.SERVICE)) {
      object
          .at("/metadata/annotations")
          .forEachEntry((key, value) -> readAnnotation(key, value.asText()));
    }
  }

  /** Whether a route or Service of the site refers to this object. */
  public static boolean isNeededAt(SiteObjects site, Need need) {
    return ResourceKind.NETWORKING.stream()
        .anyMatch(kind ->
            site.of(kind).stream()
                .anyMatch(object -> new RouteNeeds(kind, object).copied.contains(need)));
  }

  /** What is synced together with the object. */
  public Set<Need> copied() {
    return copied;
  }

  /** The Services of its own namespace that a route forwards to. */
  public Set<String> services() {
    return services;
  }

  /** Describes the objects that users must create at both sites. */
  public Set<String> manual() {
    return manual;
  }

  private void readSpec(JsonNode spec) {
    spec.path("tls").findValuesAsText("secretName").forEach(name -> add(ResourceKind.SECRET, name));
    add(ResourceKind.SECRET, spec.at("/tls/externalCertificate/name").asText());
    Stream.of("backendRefs", "backendRef", "extensionRef", "resource")
        .flatMap(field -> spec.findValues(field).stream())
        .flatMap(found -> found.isArray() ? found.valueStream() : Stream.of(found))
        .forEach(this::readReference);
  }

  private void readReference(JsonNode reference) {
    String kind = reference.path("kind").asText("Service");
    String in = reference.path("namespace").asText(namespace);
    String name = reference.path("name").asText();
    if (kind.equals("Service") && in.equals(namespace)) {
      services.add(name);
    } else {
      manual.add("%s %s/%s".formatted(kind, in, name));
    }
  }

  private void readAnnotation(String key, String value) {
    if (SECRET.matcher(key).matches() && !key.endsWith(GENERATED)) {
      add(ResourceKind.SECRET, value);
    } else if (CONFIG_MAP.matcher(key).matches()) {
      add(ResourceKind.CONFIG_MAP, value);
    } else if (key.endsWith("/default-backend")) {
      services.add(value);
    } else if (CUSTOM_RESOURCE.matcher(key).matches()) {
      manual.add("the objects in its annotation " + key);
    }
  }

  private void add(ResourceKind kind, String references) {
    for (String reference : references.split(",", -1)) {
      Matcher name = NAME.matcher(reference.strip());
      if (!name.matches()) {
        continue;
      }
      if (name.group(1) == null || name.group(1).equals(namespace)) {
        copied.add(new Need(kind, name.group(2)));
      } else {
        manual.add(kind.kind() + " " + name.group());
      }
    }
  }
}
