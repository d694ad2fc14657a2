package io.siterecovery.failover.core.definition;

import static io.siterecovery.failover.core.definition.DefinitionPolicy.annotation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines which of two objects was edited since they were last in sync. Each sync records the
 * digests of both in an annotation on the object it writes. The record with the higher count is the
 * more recent.
 *
 * @param source the object at the active site
 * @param standby the object of the same name at the other site
 */
record LastSync(ResourceKind kind, JsonNode source, JsonNode standby) {

  /** Users edit these kinds. Disks and revisions are written by controllers. */
  static final Set<ResourceKind> KINDS =
      Stream.concat(
              ResourceKind.NETWORKING.stream(),
              Stream.of(
                  ResourceKind.VIRTUAL_MACHINE,
                  ResourceKind.SECRET,
                  ResourceKind.CONFIG_MAP,
                  ResourceKind.NETWORK_ATTACHMENT,
                  ResourceKind.INSTANCETYPE,
                  ResourceKind.PREFERENCE))
          .collect(Collectors.toUnmodifiableSet());

  /** Count, own digest, the peer's digest, and namespace/name, which differs in a clone. */
  private static final Pattern RECORD = Pattern.compile("(\\d{1,18}) (\\S+) (\\S+) (\\S+)");

  enum Edited {
    /** There is no record. */
    UNKNOWN,
    SOURCE_AT_MOST,
    STANDBY,
    BOTH
  }

  private record Digests(long count, String source, String standby) {}

  Edited edited() {
    return latest().map(this::editedSince).orElse(Edited.UNKNOWN);
  }

  private Edited editedSince(Digests last) {
    if (last.standby().equals(digest(standby))) {
      return Edited.SOURCE_AT_MOST;
    }
    return last.source().equals(digest(source)) ? Edited.STANDBY : Edited.BOTH;
  }

  /**
   * Whether the source has the content again that it had before a sync wrote to it. A Git tool does
   * that, and the other object then has the only instance of the synced edit.
   */
  boolean isSourceReverted() {
    return onStandby()
        .flatMap(older ->
            onSource()
                .filter(later -> later.count() > older.count())
                .filter(later -> !later.source().equals(older.source()))
                .map(_ -> older.source().equals(digest(source))))
        .orElse(false);
  }

  boolean isStandbyReverted() {
    return new LastSync(kind, /* source= */ standby, /* standby= */ source).isSourceReverted();
  }

  /** The annotation for the standby object that records both objects as they are. */
  String record() {
    return record(standby);
  }

  /** The same for a write after which the standby object has this content. */
  String record(JsonNode written) {
    long count = latest().map(Digests::count).orElse(0L) + 1;
    return count + " " + digest(written) + " " + digest(source) + " " + location(source);
  }

  /** Whether the standby object has a record, and the latest one describes both objects. */
  boolean isCurrent() {
    return onStandby().isPresent()
        && latest()
            .filter(last -> last.source().equals(digest(source)))
            .filter(last -> last.standby().equals(digest(standby)))
            .isPresent();
  }

  private Optional<Digests> latest() {
    Optional<Digests> own = onStandby();
    return onSource()
        .filter(other -> other.count() > own.map(Digests::count).orElse(0L))
        .or(() -> own);
  }

  private Optional<Digests> onSource() {
    return read(source).map(m -> new Digests(Long.parseLong(m.group(1)), m.group(2), m.group(3)));
  }

  private Optional<Digests> onStandby() {
    return read(standby).map(m -> new Digests(Long.parseLong(m.group(1)), m.group(3), m.group(2)));
  }

  private static Optional<Matcher> read(JsonNode object) {
    return Optional.of(RECORD.matcher(annotation(object, ApiGroups.LAST_SYNC)))
        .filter(record -> record.matches() && record.group(4).equals(location(object)));
  }

  private static String location(JsonNode object) {
    return object.at("/metadata/namespace").asText() + "/" + object.at("/metadata/name").asText();
  }

  /** Leaves out labels, annotations, and the fields of a VM that controllers write. */
  private String digest(JsonNode object) {
    ObjectNode content = DefinitionCopy.asItIs(kind, object);
    content.withObject("/metadata").retain("name", "namespace");
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      JsonNode guest = content.at("/spec/template/spec");
      remove(content.path("spec"), "running", "runStrategy");
      remove(content.at("/spec/instancetype"), "revisionName");
      remove(content.at("/spec/preference"), "revisionName");
      remove(guest, "tolerations");
      guest.at("/domain/devices/interfaces").forEach(nic -> remove(nic, "macAddress"));
      remove(guest.at("/domain/firmware"), "uuid", "serial");
      if (guest.at("/domain/firmware").isEmpty()) {
        remove(guest.path("domain"), "firmware");
      }
      if (guest.path("domain").isEmpty()) {
        remove(guest, "domain");
      }
    }
    return DefinitionCopy.digest(kind, content);
  }

  private static void remove(JsonNode from, String... fields) {
    if (from instanceof ObjectNode object) {
      object.remove(List.of(fields));
    }
  }
}
