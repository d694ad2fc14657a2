package io.siterecovery.model.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Converts the definition of a VM, of its disks and of objects it refers to into the copy for the
 * other site. The copy looks the same to the guest. It is halted and unbound, and has no field that
 * depends on the source's cluster.
 */
public final class DefinitionCopy {

  /**
   * Intended differences between a copy and its source.
   *
   * @param storageClasses storage class at the source to the one at the other site; other classes
   *     keep their name
   * @param macs interface name to the MAC address of the running guest, for interfaces without one
   *     in the definition
   * @param firmware the firmware UUID of the running guest, if the definition has none
   * @param serial the same of its serial number
   * @param localDiscs PVCs of CD-ROMs that exist at only one site; the VM starts without them at
   *     the other
   */
  public record Adaptation(
      Map<String, String> storageClasses,
      Map<String, String> macs,
      Optional<String> firmware,
      Optional<String> serial,
      Set<String> localDiscs) {

    public static final Adaptation NONE = new Adaptation(Map.of(), Map.of());

    public Adaptation(Map<String, String> storageClasses, Map<String, String> macs) {
      this(storageClasses, macs, Optional.empty(), Optional.empty(), Set.of());
    }

    public Adaptation {
      storageClasses = Map.copyOf(storageClasses);
      macs = Map.copyOf(macs);
      localDiscs = Set.copyOf(localDiscs);
    }
  }

  /** Top-level fields with the content of an object, for all kinds. */
  private static final List<String> CONTENT =
      List.of(
          "spec",
          "type",
          "data",
          "stringData",
          "binaryData",
          "immutable",
          "revision",
          "automountServiceAccountToken");

  private static final String VOLUMES = "/spec/template/spec/volumes";

  /** Legacy annotation for the storage class of a PVC without storageClassName. */
  public static final String OLD_CLASS = "volume.beta.kubernetes.io/storage-class";

  private static final int DIGEST_BYTES = 12;

  private static final JsonMapper CANONICAL =
      JsonMapper.builder(
              // Thread-local buffers are useless with virtual threads: each thread is
              // used once.
              JsonFactory.builder()
                  .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
                  .build())
          .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .build();

  private static final String TOKEN = "kubernetes.io/service-account-token";

  /** The copy of a source object for the other site. */
  public static ObjectNode of(ResourceKind kind, JsonNode source, Adaptation adaptation) {
    ObjectNode copy = asItIs(kind, source);
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      VolumeMigration.undo(copy.at(VOLUMES), source);
      LocalDiscs.remove(copy, adaptation.localDiscs());
      GuestIdentity.giveMacs(copy, adaptation.macs());
      GuestIdentity.giveFirmware(copy, "uuid", adaptation.firmware().orElse(""));
      GuestIdentity.giveFirmware(copy, "serial", adaptation.serial().orElse(""));
    } else if (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
      renameClass(copy, adaptation.storageClasses());
    } else if (kind.equals(ResourceKind.PERSISTENT_VOLUME)) {
      renameClass(copy, adaptation.storageClasses());
      // Deleting the copy must not delete the replicated data.
      copy.withObject("/spec").put("persistentVolumeReclaimPolicy", "Retain");
    }
    return copy;
  }

  /**
   * Adopts the MAC addresses, firmware UUID and serial number of the existing VM where the wanted
   * one has none. A guest that is powered off now then keeps its identity when it starts there.
   */
  public static void keepIdentity(ObjectNode wanted, JsonNode found) {
    GuestIdentity.keep(wanted, found);
  }

  /** Leaves those CDs in the drives of the existing VM that only its own site has. */
  public static void keepDiscs(ObjectNode wanted, JsonNode found, Adaptation adaptation) {
    if (!adaptation.localDiscs().isEmpty()) {
      LocalDiscs.keep(wanted, asItIs(ResourceKind.VIRTUAL_MACHINE, found), adaptation.localDiscs());
    }
  }

  /**
   * Keeps those disks unpluggable that can be unplugged from the original. Copies that were made in
   * stored format 7 do not say it of DataVolumes, and the original follows its copy.
   */
  public static void keepUnpluggable(ObjectNode wanted, JsonNode original) {
    Set<String> unpluggable = new HashSet<>();
    for (JsonNode volume : original.at(VOLUMES)) {
      if (volume.at("/dataVolume/hotpluggable").asBoolean()) {
        unpluggable.add(claimOf(volume));
      }
    }
    for (JsonNode volume : wanted.at(VOLUMES)) {
      if (volume.path("persistentVolumeClaim") instanceof ObjectNode claim
          && unpluggable.contains(claimOf(volume))) {
        claim.put("hotpluggable", true);
      }
    }
  }

  /** The PVC behind a volume of a VM; empty if it has none. */
  public static String claimOf(JsonNode volume) {
    String claim = volume.at("/persistentVolumeClaim/claimName").asText();
    return claim.isEmpty() ? volume.at("/dataVolume/name").asText() : claim;
  }

  /**
   * The definition of an object in the form that copies have, so that two definitions can be
   * compared. It omits cluster-specific fields and whether a VM is powered on.
   */
  public static ObjectNode asItIs(ResourceKind kind, JsonNode object) {
    ObjectNode form = without(ForeignMarks::isOwnership, withOwnership(kind, object));
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      KubeVirtDefaults.removeFrom(form);
    }
    return form;
  }

  private static ObjectNode without(Predicate<String> ownership, ObjectNode copy) {
    for (String field : List.of("labels", "annotations")) {
      if (copy.at("/metadata/" + field) instanceof ObjectNode marks) {
        marks.remove(marks.properties().stream().map(Map.Entry::getKey).filter(ownership).toList());
        if (marks.isEmpty()) {
          copy.withObject("/metadata").remove(field);
        }
      }
    }
    return copy;
  }

  private static ObjectNode withOwnership(ResourceKind kind, JsonNode object) {
    ObjectNode copy = withoutTies(kind, object);
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      halt(copy);
      ReplicaAffinity.removeFrom(copy);
      VolumeMigration.undoRunning(copy.at(VOLUMES), object);
      pin(copy, object);
    } else if (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
      // The copy keeps volumeName. With only the PVC's name, it could bind to an older PV.
      copy.withObject("/spec").remove(List.of("dataSource", "dataSourceRef"));
      String old = object.at("/metadata/annotations").path(OLD_CLASS).asText();
      if (!old.isEmpty() && !copy.at("/spec").has("storageClassName")) {
        copy.withObject("/spec").put("storageClassName", old);
      }
    } else if (kind.equals(ResourceKind.PERSISTENT_VOLUME)) {
      reserve(copy, object);
    } else if (kind.equals(ResourceKind.SERVICE_ACCOUNT)) {
      // Tokens of the source's cluster are not valid on the other.
      copy.remove("secrets");
    } else if (ResourceKind.NETWORKING.contains(kind)) {
      NetworkFields.removeFrom(kind, copy, object);
    }
    return copy;
  }

  /**
   * The definition of an existing object, reduced to the labels and annotations of the wanted one.
   * Labels and annotations that only its own cluster added are no difference.
   */
  public static ObjectNode comparedWith(ObjectNode wanted, ResourceKind kind, JsonNode found) {
    ObjectNode form = asItIs(kind, found);
    for (String field : List.of("labels", "annotations")) {
      if (form.at("/metadata/" + field) instanceof ObjectNode known) {
        JsonNode spokenOf = wanted.at("/metadata/" + field);
        known.retain(spokenOf.properties().stream().map(Map.Entry::getKey).toList());
        if (known.isEmpty()) {
          form.withObject("/metadata").remove(field);
        }
      }
    }
    return form;
  }

  /** The reason why an object must not be copied to another cluster; empty if it may be. */
  public static String uselessElsewhere(ResourceKind kind, JsonNode source) {
    if (kind.equals(ResourceKind.PRIORITY_CLASS)) {
      return "it affects scheduling across the whole cluster; create it manually at the other site";
    }
    if (kind.equals(ResourceKind.CLUSTER_INSTANCETYPE)
        || kind.equals(ResourceKind.CLUSTER_PREFERENCE)) {
      return "all namespaces share it, and the VM has no revision of it yet. If this persists, ask an administrator to create it at the other site";
    }
    return source.path("type").asText().equals(TOKEN)
        ? "it contains a token that is valid only on its own cluster"
        : "";
  }

  /** A hash of the definition; equal for two objects with equal definitions. */
  public static String digest(ResourceKind kind, JsonNode object) {
    return digest(asItIs(kind, object));
  }

  /** The digest as the first release computed it, including installer labels and annotations. */
  public static String formerDigest(ResourceKind kind, JsonNode object) {
    return digest(withOwnership(kind, withFixedDisks(object)));
  }

  /**
   * All digests that released versions may have stored for this definition, and the one that it had
   * before a migration of its volumes was broken off.
   */
  public static Set<String> formerDigests(ResourceKind kind, JsonNode object) {
    ObjectNode form = withOwnership(kind, withFixedDisks(object));
    return Set.copyOf(
        List.of(
            digest(form),
            digest(without(ForeignMarks::isFormerOwnership, form)),
            digest(without(ForeignMarks::isOwnership, withOwnership(kind, object))),
            digest(of(kind, object, Adaptation.NONE))));
  }

  /** Up to stored format 7, copies did not mark DataVolume disks as hotpluggable. */
  private static JsonNode withFixedDisks(JsonNode object) {
    JsonNode copy = object.deepCopy();
    for (JsonNode volume : copy.at(VOLUMES)) {
      if (volume.path("dataVolume") instanceof ObjectNode source) {
        source.remove("hotpluggable");
      }
    }
    return copy;
  }

  private static String digest(ObjectNode form) {
    try {
      byte[] whole = MessageDigest.getInstance("SHA-256").digest(CANONICAL.writeValueAsBytes(form));
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(Arrays.copyOf(whole, DIGEST_BYTES));
    } catch (JsonProcessingException | NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Halts the copy and keeps the run strategy for its start in {@link ApiGroups#RUN_STRATEGY}.
   * Disks refer to their PVCs, because CDI would create empty disks from DataVolume templates.
   */
  private static void halt(ObjectNode copy) {
    ObjectNode spec = copy.withObject("/spec");
    spec.remove("dataVolumeTemplates");
    for (JsonNode volume : spec.path("template").path("spec").path("volumes")) {
      if (volume instanceof ObjectNode disk && disk.get("dataVolume") instanceof ObjectNode d) {
        disk.remove("dataVolume");
        ObjectNode claim = disk.putObject("persistentVolumeClaim");
        claim.put("claimName", d.path("name").asText());
        if (d.path("hotpluggable").asBoolean()) {
          claim.put("hotpluggable", true);
        }
      }
    }
    JsonNode strategy = spec.get("runStrategy");
    if (strategy == null) {
      spec.put("running", false);
    } else if (!strategy.asText().equals(RunStrategy.HALTED)) {
      ObjectNode annotations = copy.withObject("/metadata/annotations");
      String recorded = annotations.path(ApiGroups.RUN_STRATEGY).asText();
      annotations.put(ApiGroups.RUN_STRATEGY, RunStrategy.own(strategy.asText(), recorded));
      spec.put("runStrategy", RunStrategy.HALTED);
    }
  }

  /**
   * Pins instance type and preference to the VM's revision, since they may differ at the other
   * site.
   */
  private static void pin(ObjectNode copy, JsonNode source) {
    for (String field : List.of("instancetype", "preference")) {
      String revision = References.revision(source, field);
      if (!revision.isEmpty()) {
        copy.withObject("/spec/" + field).put("revisionName", revision);
      }
    }
  }

  private static void renameClass(ObjectNode copy, Map<String, String> classes) {
    ObjectNode spec = copy.withObject("/spec");
    String other = classes.get(spec.path("storageClassName").asText());
    if (other != null) {
      spec.put("storageClassName", other);
    }
  }

  /** Reserves the PV for its PVC by name, because the PVC's uid differs between sites. */
  private static void reserve(ObjectNode copy, JsonNode source) {
    ObjectNode spec = copy.withObject("/spec");
    // The node affinity names nodes and zones of the source.
    spec.remove("nodeAffinity");
    JsonNode claim = source.at("/spec/claimRef");
    if (!claim.has("name")) {
      spec.remove("claimRef");
      return;
    }
    ObjectNode reserved = spec.putObject("claimRef");
    reserved.put("kind", "PersistentVolumeClaim");
    reserved.put("namespace", claim.path("namespace").asText());
    reserved.put("name", claim.path("name").asText());
  }

  private static ObjectNode withoutTies(ResourceKind kind, JsonNode source) {
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    copy.put("apiVersion", kind.apiVersion());
    copy.put("kind", kind.kind());
    ObjectNode metadata = copy.putObject("metadata");
    JsonNode from = source.path("metadata");
    for (String kept : List.of("name", "namespace")) {
      if (from.has(kept)) {
        metadata.set(kept, from.get(kept));
      }
    }
    keep(metadata, from, "labels", DefinitionCopy::isKeptLabel);
    keep(metadata, from, "annotations", DefinitionCopy::isKeptAnnotation);
    for (String field : CONTENT) {
      if (source.has(field)) {
        copy.set(field, source.get(field).deepCopy());
      }
    }
    return copy;
  }

  private static boolean isKeptLabel(String key) {
    return !ForeignMarks.isOfCluster(key);
  }

  private static boolean isKeptAnnotation(String key) {
    boolean ours = key.startsWith(ApiGroups.PREFIX) && !key.equals(ApiGroups.RUN_STRATEGY);
    return isKeptLabel(key) && !ours;
  }

  private static void keep(
      ObjectNode metadata, JsonNode from, String field, Predicate<String> kept) {
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    from.path(field)
        .properties()
        .forEach(entry -> {
          if (kept.test(entry.getKey())) {
            out.set(entry.getKey(), entry.getValue());
          }
        });
    if (!out.isEmpty()) {
      metadata.set(field, out);
    }
  }

  private DefinitionCopy() {}
}
