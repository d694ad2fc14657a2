package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The DNS domains in which the platform lets a deployment publish names and copy routes. */
public record DnsSuffixes(List<String> domains) {
  public static final DnsSuffixes NONE = new DnsSuffixes(List.of());

  public DnsSuffixes {
    domains = List.copyOf(domains);
  }

  /** Reads a comma-separated list. An entry that is not a domain name grants nothing. */
  public static DnsSuffixes parse(String text) {
    return new DnsSuffixes(
        Stream.of(text.split(",", -1))
            .map(domain -> domain.strip().toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", ""))
            .filter(domain ->
                domain.length() <= Names.SUBDOMAIN_LENGTH && domain.matches(Names.SUBDOMAIN))
            .toList());
  }

  /** Whether the name is one of the domains, or below one. */
  public boolean covers(String name) {
    return domains.stream().anyMatch(domain -> name.equals(domain) || name.endsWith("." + domain));
  }

  /** The domains that have no name in common with the other ones. */
  public DnsSuffixes without(DnsSuffixes other) {
    return new DnsSuffixes(
        domains.stream()
            .filter(domain -> !other.covers(domain))
            .filter(
                domain -> other.domains.stream().noneMatch(taken -> taken.endsWith("." + domain)))
            .toList());
  }

  /** Why a name that these domains do not cover is refused, and what to do. */
  public String refusal(String name) {
    return "%s is not in the deployment's DNS domains (%s). Ask the platform administrator to add its domain to the annotation %s"
        .formatted(
            name, domains.isEmpty() ? "none" : String.join(", ", domains), ApiGroups.DNS_SUFFIXES);
  }
}
