package io.siterecovery.model;

import java.util.Locale;
import java.util.Map;

/**
 * Where external-dns records which DNS records it owns. It silently skips changes to all others.
 *
 * @param ownerId its {@code --txt-owner-id}; empty if its ownership cannot be read from DNS
 * @param prefix its {@code --txt-prefix}
 */
public record DnsRegistry(String ownerId, String prefix) {

  public static final DnsRegistry DEFAULT = new DnsRegistry("site-recovery", "");

  private static final String TYPE = "%{record_type}";

  /** Reads the annotations of a deployment's Namespace. */
  public static DnsRegistry read(Map<String, String> annotations) {
    return new DnsRegistry(
        annotations.getOrDefault(ApiGroups.DNS_TXT_OWNER_ID, DEFAULT.ownerId).strip(),
        annotations.getOrDefault(ApiGroups.DNS_TXT_PREFIX, DEFAULT.prefix).strip());
  }

  /** The name of the TXT record that has the owner of an A, AAAA or CNAME record. */
  public String txtName(String name, String type) {
    String template = prefix.contains(TYPE) ? prefix : prefix + TYPE + "-";
    return template.replace(TYPE, type).toLowerCase(Locale.ROOT) + name;
  }

  /** The shortest content of that TXT record. */
  public String txtValue() {
    return "heritage=external-dns,external-dns/owner=" + ownerId;
  }
}
