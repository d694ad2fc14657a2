package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A DNS name that points to the active site of a group. */
public record DnsName(
    @Schema(
            value = "Fully qualified name, without a trailing dot.",
            pattern = Names.SUBDOMAIN,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String name,
    @Schema(
            value =
                "How long clients may cache the record. They may use the old site for this long after a failover.",
            min = 1,
            max = 3600,
            byDefault = "" + DnsName.DEFAULT_TTL_SECONDS)
        @Nullable Integer ttlSeconds,
    @Schema(
            "What the name points to at each site: IP addresses, or one host name. Both sites need the same record types.")
        Targets targets) {

  public static final int DEFAULT_TTL_SECONDS = 30;

  public record Targets(
      @Schema(
              value = "Targets while the primary site is active.",
              pattern = Targets.TARGET,
              maxLength = Names.SUBDOMAIN_LENGTH,
              minItems = 1,
              maxItems = 8,
              distinct = true)
          List<String> primary,
      @Schema(
              value = "Targets while the DR site is active.",
              pattern = Targets.TARGET,
              maxLength = Names.SUBDOMAIN_LENGTH,
              minItems = 1,
              maxItems = 8,
              distinct = true)
          List<String> dr) {

    static final String TARGET = "^[a-z0-9:]([-a-z0-9.:]*[a-z0-9:])?$";
  }
}
