package io.siterecovery.failover.core.request;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which finished Failovers and TestFailovers exceed a deployment's history limit, and which
 * of those may be deleted. An object that could be applied again is deleted only if the new object
 * would not fail anything over.
 */
public final class HistoryPolicy {

  /** Time for a client that waits for the result to read it. */
  public static final Duration MIN_AGE = Duration.ofMinutes(1);

  /** The names that pgctl, Site Manager, recovery runs and automatic failovers use once. */
  private static final Pattern GENERATED_NAME =
      Pattern.compile(
          ".+-(failover|dry-run|reprotect|test)-\\d{6}-\\d{6,9}(-\\d+)?|auto-.+\\..+-\\d+|run-[0-9a-f]{12}-.+\\..+-\\d+");

  /** The field manager of {@code kubectl create}. */
  private static final String KUBECTL_CREATE = "kubectl-create";

  /** The field manager of {@code kubectl apply --server-side}. */
  private static final String KUBECTL_APPLY = "kubectl";

  private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  /** Each has the limit to itself, so that dry runs do not displace real failovers. */
  private enum Category {
    CARRIED_OUT,
    DRY_RUN_OR_REFUSED,
    TEST,
    TEST_OF_AN_EARLIER_TIME
  }

  /** An observed object. */
  public record Stored(ObjectRef ref, CustomResourceFact fact) {

    public String uid() {
      return fact.meta().uid();
    }
  }

  /**
   * One failover or test.
   *
   * @param object what a user created, or an operation in {@code dr-<d>} whose request is gone
   * @param copy the operation in {@code dr-<d>}, if the object is a request on a workload cluster
   */
  public record Entry(Stored object, Optional<Stored> copy) {

    private Stream<Stored> parts() {
      return Stream.concat(Stream.of(object), copy.stream());
    }

    /** The cluster with the user's object, or the one that had it. */
    public String cluster() {
      return origin(object).orElse(object.ref().cluster());
    }

    /** The object that the user wrote: the alias, if the observed object only follows one. */
    public ObjectRef original() {
      ObjectRef at = object.ref();
      return annotations(object).containsKey(ApiGroups.ALIAS_OF)
          ? new ObjectRef(at.cluster(), ResourceKind.ALIAS_FAILOVER, at.namespace(), at.name())
          : at;
    }

    public String originalUid() {
      return annotations(object).getOrDefault(ApiGroups.ALIAS_OF, object.uid());
    }

    public Instant deletableAt() {
      return finishedAt(object).plus(MIN_AGE);
    }
  }

  /**
   * The finished entries beyond the limit, oldest first.
   *
   * @param locks uids of the Failovers that have the lock of a group
   */
  public static List<Entry> surplus(List<Stored> all, int limit, Set<String> locks) {
    Map<Category, List<Entry>> finished = new EnumMap<>(Category.class);
    for (Entry entry : entries(all)) {
      if (entry.parts().allMatch(part -> isFinished(part) && !locks.contains(part.uid()))) {
        finished.computeIfAbsent(category(entry), _ -> new ArrayList<>()).add(entry);
      }
    }
    Comparator<Entry> oldestFirst =
        Comparator.comparing(Entry::deletableAt).thenComparing(e -> e.object().uid());
    return finished.values().stream()
        .flatMap(same -> same.stream().sorted(oldestFirst).limit(Math.max(0, same.size() - limit)))
        .sorted(oldestFirst)
        .toList();
  }

  /**
   * Whether nothing would recreate the entry's object, or the new one would not fail anything over.
   *
   * <p>A recreated request is refused with {@code NameUsed}. That refusal is never deleted, so it
   * still reserves the name after it has left the group's history.
   *
   * @param metadata of {@link Entry#original}, as the API server has it now
   * @param remembered uids of the operations whose names their groups refuse
   */
  public static boolean isDisposable(Entry entry, JsonNode metadata, Set<String> remembered) {
    if (isManaged(metadata)) {
      return false;
    }
    if (entry.parts().anyMatch(part -> remembered.contains(part.uid())) || isDryRun(entry)) {
      return true;
    }
    if (metadata.path("annotations").has(LAST_APPLIED)
        || appliers(metadata).findAny().isPresent()) {
      return false;
    }
    if (origin(entry.object()).isPresent()) {
      // It is not known who created the request, and this record refuses its name if it
      // returns.
      return category(entry) != Category.CARRIED_OUT || isGenerated(metadata);
    }
    return isGenerated(metadata)
        || metadata
            .path("managedFields")
            .valueStream()
            .anyMatch(writer -> writer.path("manager").asText().equals(KUBECTL_CREATE));
  }

  private static boolean isDryRun(Entry entry) {
    return !isTest(entry.object()) && entry.object().fact().spec().path("dryRun").asBoolean();
  }

  /**
   * Whether the object has an owner, an applier other than kubectl, or a label or annotation that
   * is not ours. GitOps tools and Helm each leave one of these traces.
   */
  private static boolean isManaged(JsonNode metadata) {
    return !metadata.path("ownerReferences").isEmpty()
        || appliers(metadata).anyMatch(manager -> !manager.equals(KUBECTL_APPLY))
        || Stream.of(metadata.path("labels"), metadata.path("annotations"))
            .flatMap(JsonNode::propertyStream)
            .map(Map.Entry::getKey)
            .anyMatch(key -> !key.startsWith(ApiGroups.PREFIX) && !key.equals(LAST_APPLIED));
  }

  /** The field managers that used server-side apply. */
  private static Stream<String> appliers(JsonNode metadata) {
    return metadata
        .path("managedFields")
        .valueStream()
        .filter(writer -> writer.path("operation").asText().equals("Apply"))
        .map(writer -> writer.path("manager").asText());
  }

  private static boolean isGenerated(JsonNode metadata) {
    return metadata.hasNonNull("generateName")
        || GENERATED_NAME.matcher(metadata.path("name").asText()).matches();
  }

  /** Pairs each request with its operation. Scheduled tests have a limit of their own. */
  private static List<Entry> entries(List<Stored> all) {
    Map<String, Stored> copies = new HashMap<>();
    List<Stored> originals = new ArrayList<>();
    for (Stored stored : all) {
      String request = annotations(stored).get(ApiGroups.ORIGIN_UID);
      if (request != null && origin(stored).isPresent()) {
        copies.put(request, stored);
      } else if (!annotations(stored).containsKey(ApiGroups.SCHEDULED_FOR)) {
        originals.add(stored);
      }
    }
    List<Entry> entries = new ArrayList<>();
    originals.forEach(
        one -> entries.add(new Entry(one, Optional.ofNullable(copies.remove(one.uid())))));
    copies.values().forEach(orphan -> entries.add(new Entry(orphan, Optional.empty())));
    return entries;
  }

  /** The cluster of the request, if the object has the name and annotation of an operation. */
  private static Optional<String> origin(Stored stored) {
    return Optional.ofNullable(annotations(stored).get(ApiGroups.ORIGIN))
        .filter(origin -> stored.ref().cluster().equals(FactKey.QUORUM))
        .filter(origin -> origin.replace('/', '.').equals(stored.ref().name()))
        .map(origin -> origin.split("/", 2)[0]);
  }

  /** A test is finished when its copies are removed, since deleting it would remove them. */
  private static boolean isFinished(Stored stored) {
    CustomResourceFact fact = stored.fact();
    return !fact.meta().deleting()
        && (isTest(stored)
            ? fact.status().hasNonNull("removedAt")
            : RequestPolicy.hasEnded(fact) && fact.finalizers().isEmpty());
  }

  private static Category category(Entry entry) {
    if (isTest(entry.object())) {
      return entry.object().fact().spec().has("at")
          ? Category.TEST_OF_AN_EARLIER_TIME
          : Category.TEST;
    }
    return RequestPolicy.hasRun(entry.copy().orElse(entry.object()).fact())
        ? Category.CARRIED_OUT
        : Category.DRY_RUN_OR_REFUSED;
  }

  private static boolean isTest(Stored stored) {
    return stored.ref().kind().equals(ResourceKind.TEST_FAILOVER);
  }

  private static Instant finishedAt(Stored stored) {
    JsonNode status = stored.fact().status();
    try {
      return Instant.parse(status.path(isTest(stored) ? "removedAt" : "finishedAt").asText());
    } catch (DateTimeParseException refusedAtOnce) {
      return stored.fact().meta().createdAt();
    }
  }

  private static Map<String, String> annotations(Stored stored) {
    return stored.fact().meta().annotations();
  }

  private HistoryPolicy() {}
}
