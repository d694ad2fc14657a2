package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.group.model.GroupEffect.RecordLabels;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps a group's labels on its copy, so that plans select the group after the original is lost.
 * They are stored in an annotation, because a GitOps tool prunes objects that carry its labels.
 */
public final class CopiedLabels {

  /** The labels of these objects together. Later objects win, and labels win over the note. */
  public static Map<String, String> of(List<CustomResourceFact> objects) {
    Map<String, String> labels = new TreeMap<>();
    for (CustomResourceFact object : objects) {
      String annotation = object.meta().annotations().getOrDefault(ApiGroups.COPIED_LABELS, "");
      for (String pair : annotation.split(",", -1)) {
        String[] parts = pair.split("=", 2);
        if (parts.length == 2) {
          labels.putIfAbsent(parts[0], parts[1]);
        }
      }
      labels.putAll(Objects.requireNonNullElse(object.labels(), Map.of()));
    }
    return labels;
  }

  /** The write that brings a copy up to date. Only a listed site shows that a label is gone. */
  public static Optional<RecordLabels> correction(GroupObservation observed, Site site, Copy copy) {
    String stored = copy.meta().annotations().getOrDefault(ApiGroups.COPIED_LABELS, "");
    return observed
        .definition()
        .filter(original -> CopyOrigin.isListed(observed, original))
        .map(original -> annotation(original.labels()))
        .filter(annotation -> !annotation.equals(stored))
        .map(annotation ->
            new RecordLabels(site.cluster(), copy.meta().resourceVersion(), annotation));
  }

  /** Kubernetes allows neither a comma nor an equals sign in a label. */
  private static String annotation(Map<String, String> labels) {
    return new TreeMap<>(labels)
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
  }

  private CopiedLabels() {}
}
