package io.siterecovery.failover.core.group.network;

import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges a group's DNS names by the answers of a resolver. The right address is not enough: a
 * record that was made by hand has it too, until the first failover.
 *
 * @param namespace of the DNSEndpoint
 */
public record PublishedNames(List<DnsRecord> records, DnsRegistry registry, String namespace) {

  private static final List<String> TYPES = List.of("A", "AAAA", DnsRecord.ALIAS);
  private static final String SOURCE = "external-dns/resource=crd/";

  public record Query(String name, String type) {}

  /** The queries that show whether the names have switched. */
  public List<Query> targetQueries() {
    return records.stream().map(PublishedNames::target).toList();
  }

  /** The queries that show whether they can switch. */
  public List<Query> ownershipQueries() {
    return records.stream()
        .flatMap(record -> Stream.concat(otherTypes(record), owner(record).stream()))
        .distinct()
        .toList();
  }

  public boolean pointHere(Map<Query, List<String>> answers) {
    return each(record -> wrongTarget(record, answers)).isEmpty();
  }

  /**
   * @param answers has no entry for a query that failed or was not sent
   * @param isObserved whether external-dns has read the DNSEndpoint
   */
  public Reachability evaluate(Map<Query, List<String>> answers, boolean isObserved) {
    List<String> conflicts = each(record -> conflict(record, answers));
    if (!pointHere(answers) || !conflicts.isEmpty()) {
      List<String> causes =
          conflicts.isEmpty()
              ? each(record ->
                  exists(target(record), answers)
                          && owner(record).filter(answers::containsKey).isPresent()
                      ? notOwned(record, answers)
                      : Optional.empty())
              : conflicts;
      return new Reachability(
          Reason.DNS_PENDING,
          Stream.concat(each(record -> wrongTarget(record, answers)).stream(), causes.stream())
                  .collect(Collectors.joining("; "))
              + (causes.isEmpty() ? ". If this persists, check the log of external-dns" : ""));
    }
    String here =
        "DNS points here for " + String.join(", ", each(record -> Optional.of(record.name())));
    List<String> foreign = each(record -> notOwned(record, answers));
    if (!foreign.isEmpty()) {
      return new Reachability(
          Reason.DNS_NOT_SWITCHABLE,
          String.join("; ", foreign)
              + ". If external-dns has another --txt-prefix or --txt-owner-id, ask the platform administrator to set the annotation %s or %s. The apex of a zone needs a prefix"
                  .formatted(ApiGroups.DNS_TXT_PREFIX, ApiGroups.DNS_TXT_OWNER_ID));
    }
    if (!isObserved) {
      return new Reachability(
          Reason.DNS_NOT_SWITCHABLE,
          "%s, but external-dns has not read the DNSEndpoint. Check that it is running, watches the namespace %s, and may update dnsendpoints/status"
              .formatted(here, namespace));
    }
    return registry.ownerId().isEmpty()
        ? new Reachability(
            Reason.NOT_CHECKED,
            "%s. Whether it can switch is not checked, because the annotation %s is empty"
                .formatted(here, ApiGroups.DNS_TXT_OWNER_ID))
        : new Reachability(Reason.REACHABLE, here);
  }

  private static Optional<String> wrongTarget(DnsRecord record, Map<Query, List<String>> answers) {
    List<String> found = answers.get(target(record));
    if (found == null) {
      return Optional.of("the resolver gave no answer for " + record.name());
    }
    return record.isAnsweredBy(found)
        ? Optional.empty()
        : Optional.of(
            "%s resolves to %s instead of %s"
                .formatted(
                    record.name(),
                    found.isEmpty() ? "nothing" : String.join(", ", new TreeSet<>(found)),
                    String.join(", ", record.targets())));
  }

  /** external-dns deletes nothing, so a record of another type goes on directing clients. */
  private Optional<String> conflict(DnsRecord record, Map<Query, List<String>> answers) {
    boolean isAlias = record.type().equals(DnsRecord.ALIAS);
    // A resolver follows a CNAME, so the addresses that it returns are those of the target.
    if (isAlias && !List.of().equals(answers.get(target(record)))) {
      return Optional.empty();
    }
    return otherTypes(record)
        .filter(query -> exists(query, answers))
        .reduce((_, last) -> last)
        .map(query ->
            "%s has a record of type %s, which does not follow the group. Delete that record%s"
                .formatted(
                    record.name(),
                    query.type(),
                    isAlias
                        ? ". On Route 53, first start external-dns with --aws-prefer-cname. For the apex of a zone, use IP addresses as targets instead"
                        : ", or use targets of that type"))
        .or(() ->
            otherTypes(record)
                .filter(query -> pointHere(answers) && !answers.containsKey(query))
                .findFirst()
                .map(query ->
                    "the resolver gave no answer for the %s records of %s"
                        .formatted(query.type(), query.name())));
  }

  private Optional<String> notOwned(DnsRecord record, Map<Query, List<String>> answers) {
    return owner(record)
        .flatMap(txt ->
            fault(answers.get(txt))
                .map(why ->
                    "external-dns will not switch %s, because the TXT record %s %s. To hand the name over, set that record to \"%s\""
                        .formatted(record.name(), txt.name(), why, registry.txtValue())));
  }

  /**
   * external-dns reads only one of several values, so all must agree. They are not quoted, because
   * the record may be outside the deployment's domains.
   */
  private Optional<String> fault(@Nullable List<String> values) {
    if (values == null || values.isEmpty()) {
      return Optional.of(values == null ? "cannot be resolved" : "is missing");
    }
    if (!values.stream()
        .allMatch(value -> labels(value).containsAll(labels(registry.txtValue())))) {
      return Optional.of("has another owner");
    }
    // Of two DNSEndpoints with one name, external-dns follows the one in this label.
    return values.stream()
        .flatMap(value -> labels(value).stream())
        .filter(label -> label.startsWith(SOURCE) && !label.startsWith(SOURCE + namespace + "/"))
        .findAny()
        .map(_ -> "belongs to a DNSEndpoint in another namespace");
  }

  private static List<String> labels(String value) {
    return List.of(value.replace("\"", "").split(",", -1));
  }

  private static boolean exists(Query query, Map<Query, List<String>> answers) {
    return !answers.getOrDefault(query, List.of()).isEmpty();
  }

  private static Query target(DnsRecord record) {
    return new Query(record.name(), record.type());
  }

  private Optional<Query> owner(DnsRecord record) {
    return registry.ownerId().isEmpty()
        ? Optional.empty()
        : Optional.of(new Query(registry.txtName(record.name(), record.type()), "TXT"));
  }

  private Stream<Query> otherTypes(DnsRecord record) {
    return TYPES.stream()
        .map(type -> new Query(record.name(), type))
        .filter(query -> !targetQueries().contains(query));
  }

  private List<String> each(Function<DnsRecord, Optional<String>> check) {
    return records.stream().flatMap(record -> check.apply(record).stream()).distinct().toList();
  }
}
