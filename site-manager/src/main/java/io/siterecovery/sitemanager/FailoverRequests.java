package io.siterecovery.sitemanager;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpecBuilder;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Failover or TestFailover that a user requests in the console. The API server validates
 * its content.
 */
final class FailoverRequests {

  /** The timestamp in a name. Milliseconds keep requests within the same second distinct. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyMMdd-HHmmssSSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Maximum length of the group prefix, so that a name stays within 253 characters. */
  private static final int MAX_GROUP = 200;

  private static final String DNS_NAME = "[a-z0-9]([-a-z0-9.]*[a-z0-9])?";

  private static final List<String> FAILOVER_FIELDS =
      List.of("group", "namespace", "target", "emergency", "force", "partial", "dryRun", "reason");
  private static final List<String> TEST_FIELDS = List.of("group", "namespace", "keep");

  /**
   * Builds a Failover from the console's request body.
   *
   * @param user recorded as the requester; the API server rejects a false name
   * @throws IllegalArgumentException if a field is missing or has the wrong type
   */
  static JsonObject of(JsonObject body, Optional<String> user, Instant now) {
    requireKnown(body, FAILOVER_FIELDS);
    String group = group(body);
    String target = target(body);
    boolean dryRun = flag(body, "dryRun");
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup(group)
            .protectionGroupNamespace(text(body, "namespace"))
            .targetCluster(target)
            .failoverType(flag(body, "emergency") ? "emergency" : null)
            .force(flag(body, "force") ? true : null)
            .reason(text(body, "reason"))
            .dryRun(dryRun ? true : null)
            .partial(flag(body, "partial") ? "Allow" : null)
            .build();
    return newRequest(
        ResourceKind.FAILOVER, name(group, dryRun ? "dry-run" : "failover", now), user, spec);
  }

  /** The TestFailover of a group; its copies are removed after the check, or kept for a day. */
  static JsonObject test(JsonObject body, Optional<String> user, Instant now) {
    requireKnown(body, TEST_FIELDS);
    String group = group(body);
    TestFailoverSpec spec =
        TestFailoverSpecBuilder.builder()
            .protectionGroupRef(new TestFailoverSpec.GroupReference(group, text(body, "namespace")))
            .cleanupPolicy(flag(body, "keep") ? "Manual" : "Automatic")
            .build();
    return newRequest(ResourceKind.TEST_FAILOVER, name(group, "test", now), user, spec);
  }

  /** Otherwise a misspelled dryRun would start a real failover. */
  private static void requireKnown(JsonObject body, List<String> fields) {
    for (String field : body.fieldNames()) {
      if (!fields.contains(field)) {
        throw new IllegalArgumentException(
            "%.64s is an unknown field; valid fields are %s"
                .formatted(field, String.join(", ", fields)));
      }
    }
  }

  private static JsonObject newRequest(
      ResourceKind kind, String name, Optional<String> user, Record spec) {
    JsonObject metadata = new JsonObject().put("name", name);
    user.ifPresent(
        by -> metadata.put("annotations", new JsonObject().put(ApiGroups.ORDERED_BY, by)));
    return new JsonObject()
        .put("apiVersion", kind.apiVersion())
        .put("kind", kind.kind())
        .put("metadata", metadata)
        .put("spec", new JsonObject(ResourceJson.write(spec).toString()));
  }

  private static String name(String group, String what, Instant now) {
    String start = group.substring(0, Math.min(group.length(), MAX_GROUP));
    return start + "-" + what + "-" + TIME.format(now);
  }

  private static String target(JsonObject body) {
    String target = text(body, "target");
    if (target == null || target.isEmpty()) {
      throw new IllegalArgumentException("target must be the name of a cluster");
    }
    return target;
  }

  private static String group(JsonObject body) {
    String group = text(body, "group");
    if (group == null || !group.matches(DNS_NAME)) {
      throw new IllegalArgumentException("group must be the name of a ProtectionGroup");
    }
    return group;
  }

  /** Whether a name is one that this class gives to dry runs. */
  static boolean isDryRun(String failover) {
    return failover.matches(".+-dry-run-[0-9]{6}-[0-9]{9}");
  }

  private static @Nullable String text(JsonObject body, String field) {
    Object value = body.getValue(field);
    if (value != null && !(value instanceof String)) {
      throw new IllegalArgumentException(field + " must be a string");
    }
    return (String) value;
  }

  private static boolean flag(JsonObject body, String field) {
    Object value = body.getValue(field);
    if (value != null && !(value instanceof Boolean)) {
      throw new IllegalArgumentException(field + " must be true or false");
    }
    return Boolean.TRUE.equals(value);
  }

  private FailoverRequests() {}
}
