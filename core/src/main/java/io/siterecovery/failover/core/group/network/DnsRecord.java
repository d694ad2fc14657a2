package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.DnsName;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.definition.AddressRange;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One entry of a DNSEndpoint.
 *
 * @param type A, AAAA or CNAME
 */
public record DnsRecord(String name, String type, int ttlSeconds, List<String> targets) {
  static final String ALIAS = "CNAME";

  /** The records for one site, ordered by type. */
  static List<DnsRecord> of(DnsName name, List<String> targets) {
    int ttl = Objects.requireNonNullElse(name.ttlSeconds(), DnsName.DEFAULT_TTL_SECONDS);
    return targets.stream()
        .collect(Collectors.groupingBy(DnsRecord::typeOf, TreeMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(type -> new DnsRecord(name.name(), type.getKey(), ttl, type.getValue()))
        .toList();
  }

  private static String typeOf(String target) {
    return AddressRange.parse(target).map(address -> address.isIpv4() ? "A" : "AAAA").orElse(ALIAS);
  }

  /**
   * Why the targets cannot be published. Changing a record's type would need a deletion, which
   * external-dns must not be allowed.
   */
  static Optional<String> fault(DnsName name) {
    List<List<String>> sites = List.of(name.targets().primary(), name.targets().dr());
    for (List<String> targets : sites) {
      for (String target : targets.stream().filter(one -> typeOf(one).equals(ALIAS)).toList()) {
        if (!target.matches(Names.SUBDOMAIN) || target.matches("[0-9.]+")) {
          return Optional.of("%s is neither an IP address nor a host name".formatted(target));
        }
        if (targets.size() > 1) {
          return Optional.of(
              "the host name %s must be the only target of its site".formatted(target));
        }
      }
    }
    List<List<String>> types =
        sites.stream()
            .map(targets -> of(name, targets).stream().map(DnsRecord::type).toList())
            .toList();
    return types.getFirst().equals(types.getLast())
        ? Optional.empty()
        : Optional.of(
            "both sites need the same record types, but primary has %s and dr has %s"
                .formatted(
                    String.join(" and ", types.getFirst()), String.join(" and ", types.getLast())));
  }

  ObjectNode toJson() {
    ObjectNode endpoint =
        JsonNodeFactory.instance
            .objectNode()
            .put("dnsName", name)
            .put("recordType", type)
            .put("recordTTL", ttlSeconds);
    targets.forEach(endpoint.putArray("targets")::add);
    return endpoint;
  }

  /** Whether a resolver has answered with these targets and no others. */
  public boolean isAnsweredBy(List<String> answers) {
    return canonical(answers).equals(canonical(targets));
  }

  private static Set<String> canonical(List<String> targets) {
    return targets.stream()
        .map(target ->
            AddressRange.canonical(target.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "")))
        .collect(Collectors.toSet());
  }
}
