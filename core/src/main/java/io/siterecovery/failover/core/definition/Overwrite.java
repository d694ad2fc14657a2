package io.siterecovery.failover.core.definition;

import static io.siterecovery.failover.core.definition.DefinitionPolicy.annotation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.LastSync.Edited;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.ForeignMarks;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the object at the standby site may be overwritten with its source. The active
 * site is the source of truth, but user edits are never lost: only drift in a copy is reverted.
 *
 * @param source the object at the active site
 * @param found the object of the same name at the standby site
 */
public record Overwrite(ResourceKind kind, JsonNode source, JsonNode found) {

  /** Networks and instance types of a site are its administrator's, and never follow a copy. */
  private static final Set<ResourceKind> SYNCED_BACK =
      Set.of(
          ResourceKind.SECRET,
          ResourceKind.CONFIG_MAP,
          ResourceKind.SERVICE,
          ResourceKind.INGRESS,
          ResourceKind.ROUTE,
          ResourceKind.HTTP_ROUTE,
          ResourceKind.NETWORK_POLICY,
          ResourceKind.MULTI_NETWORK_POLICY);

  enum Verdict {
    ALLOWED,
    /** Allowed unless a workload at that site runs with the object. */
    IF_UNUSED,
    /** A user's object, or a user's edit of one. */
    FOREIGN,
    BOTH_EDITED,
    /** The copy has an edit that may be from the time when its site was active. */
    UNSYNCED_EDIT
  }

  Verdict verdict(StandbyEdits observed) {
    if (isToBeReplaced()) {
      return Verdict.ALLOWED;
    }
    if (!follows()) {
      return Verdict.FOREIGN;
    }
    if (!LastSync.KINDS.contains(kind)) {
      return Verdict.ALLOWED;
    }
    Edited edited = observed == StandbyEdits.NONE ? Edited.SOURCE_AT_MOST : sync().edited();
    if (isCopy()) {
      return ofCopy(edited, observed);
    }
    return isVm() ? ofOriginalVm(edited, observed) : ofOriginal(edited);
  }

  private Verdict ofCopy(Edited edited, StandbyEdits observed) {
    boolean mayHaveBeenActive = observed == StandbyEdits.UNKNOWN;
    return switch (edited) {
      case UNKNOWN -> Verdict.ALLOWED;
      case SOURCE_AT_MOST ->
          mayHaveBeenActive && sync().isSourceReverted() ? Verdict.BOTH_EDITED : Verdict.ALLOWED;
      case STANDBY -> {
        if (mayHaveBeenActive) {
          yield Verdict.UNSYNCED_EDIT;
        }
        yield isVm() ? Verdict.ALLOWED : Verdict.IF_UNUSED;
      }
      case BOTH -> Verdict.BOTH_EDITED;
    };
  }

  private Verdict ofOriginalVm(Edited edited, StandbyEdits observed) {
    return switch (edited) {
      case UNKNOWN, SOURCE_AT_MOST ->
          observed != StandbyEdits.NONE && new ReversedCopy(source, found).isContested()
              ? Verdict.BOTH_EDITED
              : Verdict.ALLOWED;
      case STANDBY, BOTH -> Verdict.BOTH_EDITED;
    };
  }

  private Verdict ofOriginal(Edited edited) {
    return switch (edited) {
      case SOURCE_AT_MOST -> Verdict.IF_UNUSED;
      case STANDBY -> sync().isStandbyReverted() ? Verdict.BOTH_EDITED : Verdict.FOREIGN;
      case UNKNOWN, BOTH -> Verdict.BOTH_EDITED;
    };
  }

  /** Whether the object is a copy, or a user's object from which the source was copied. */
  boolean follows() {
    if (isCopy()) {
      return true;
    }
    // The record also links a copy that has lost its annotations to kubectl replace.
    return kind.isConfiguration()
        ? SYNCED_BACK.contains(kind) && (isOriginal() || sync().edited() != Edited.UNKNOWN)
        : isOriginal();
  }

  /** Whether the object is a copy that follows its source. */
  public boolean isSyncedCopy() {
    return isAdapted() && !isSiteSpecific();
  }

  /** Whether the object is a copy that has not been edited since its last sync. */
  public boolean isUneditedCopy() {
    return isSyncedCopy() && sync().edited() == Edited.SOURCE_AT_MOST;
  }

  boolean isCopy() {
    return Provenance.of(found, source).mayOverwrite();
  }

  /**
   * Whether the object gets what only copies have. An original does not, even while it is adopted.
   */
  boolean isAdapted() {
    return isCopy() && !(isOriginal() && annotation(found, ApiGroups.COPY_OF).isEmpty());
  }

  boolean isSiteSpecific() {
    return kind.isConfiguration() && (isSiteSpecific(source) || isSiteSpecific(found));
  }

  /**
   * Adds the annotations that a write to the object needs.
   *
   * @param wanted the content after the write
   */
  void annotate(ObjectNode metadata, JsonNode wanted) {
    if (LastSync.KINDS.contains(kind)) {
      metadata.withObject("/annotations").put(ApiGroups.LAST_SYNC, sync().record(wanted));
    }
    if (!isToBeReplaced()) {
      return;
    }
    ObjectNode annotations = metadata.withObject("/annotations");
    boolean original = isOriginal() && annotation(found, ApiGroups.COPY_OF).isEmpty();
    if (Provenance.of(found, source).mayDelete()
        || (original && (isVm() || SYNCED_BACK.contains(kind)))) {
      // The annotation has settled one conflict, and must not decide the next.
      annotations.putNull(ApiGroups.ADOPT);
    } else {
      annotations.put(ApiGroups.COPY_OF, uid(source));
      annotations.put(ApiGroups.SEAL, Provenance.adoptedSeal(uid(found)));
    }
  }

  /** For two objects that agree: the annotation {@code last-sync}, if it has to be written. */
  public Optional<String> missingRecord() {
    return LastSync.KINDS.contains(kind) && !isSiteSpecific() && follows() && !sync().isCurrent()
        ? Optional.of(sync().record())
        : Optional.empty();
  }

  private boolean isOriginal() {
    return !uid(found).isEmpty() && annotation(source, ApiGroups.COPY_OF).equals(uid(found));
  }

  private boolean isToBeReplaced() {
    return annotation(found, ApiGroups.ADOPT).equals("true");
  }

  private boolean isVm() {
    return kind.equals(ResourceKind.VIRTUAL_MACHINE);
  }

  private LastSync sync() {
    return new LastSync(kind, source, found);
  }

  private static boolean isSiteSpecific(JsonNode object) {
    return annotation(object, ApiGroups.SITE_SPECIFIC).equals("true")
        || ForeignMarks.isFilledBySite(object);
  }

  private static String uid(JsonNode object) {
    return object.at("/metadata/uid").asText();
  }
}
