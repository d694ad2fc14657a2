package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Labels and annotations that mean something only at the site of their object. They belong to
 * operators, installers and GitOps tools of that cluster.
 */
public final class ForeignMarks {

  /** With these labels, the GitOps tool of the other site would adopt the copy and prune it. */
  private static final List<String> TRACKING =
      List.of(
          "argocd.argoproj.io/",
          "app.kubernetes.io/instance",
          "kustomize.toolkit.fluxcd.io/",
          "helm.toolkit.fluxcd.io/");

  /**
   * Marks by which installers and operators know what they own, and one by which KubeVirt refuses
   * to delete a VM.
   */
  private static final List<String> OWNERSHIP =
      List.of(
          "app.kubernetes.io/managed-by",
          "meta.helm.sh/",
          "fleet.cattle.io/",
          "objectset.rio.cattle.io/",
          "kapp.k14s.io/",
          "config.k8s.io/owning-inventory",
          "applyset.kubernetes.io/",
          "configmanagement.gke.io/",
          "configsync.gke.io/",
          "apps.open-cluster-management.io/",
          "olm.",
          "operators.coreos.com/",
          "operator-sdk/",
          "kluctl.io/",
          "projectsveltos.io/",
          "skaffold.dev/",
          "cattle.io/creator",
          "field.cattle.io/creator",
          "velero.io/backup-name",
          "velero.io/restore-name",
          "kubevirt.io/generation",
          "kubevirt.io/install-strategy-",
          "kubevirt.io/customizer-identifier",
          "kubevirt.io/vm-delete-protection");

  /** The same, but up to stored format 7 they were copied, and are part of stored digests. */
  private static final List<String> OWNERSHIP_SINCE_8 =
      List.of(
          "tanka.dev/",
          "kubecfg.ksonnet.io/",
          "addonmanager.kubernetes.io/",
          // These copy Secrets and ConfigMaps between namespaces, and delete copies whose
          // source is not in their cluster.
          "hnc.x-k8s.io/",
          "reflector.v1.k8s.emberstack.com/",
          "replicator.v1.mittwald.de/",
          "generate.kyverno.io/",
          "reconcile.external-secrets.io/");

  /** Annotations that controllers of the source's cluster keep for their own use. */
  private static final List<String> BOOKKEEPING =
      List.of(
          "pv.kubernetes.io/bind-completed",
          "pv.kubernetes.io/bound-by-controller",
          "volume.kubernetes.io/",
          "volume.beta.kubernetes.io/",
          "cdi.kubevirt.io/",
          "kubevirt.io/latest-observed-api-version",
          "kubevirt.io/storage-observed-api-version",
          "kubevirt.io/controller-generation",
          "kubemacpool.io/transaction-timestamp",
          // Numbers that each cluster gives its own networks.
          "k8s.ovn.org/",
          // If a ServiceAccount names the pull secret of another cluster, OpenShift
          // creates one new secret after the other for it.
          "openshift.io/internal-registry-pull-secret-ref",
          "kubectl.kubernetes.io/last-applied-configuration");

  /** ConfigMaps that Kubernetes and OpenShift create in each namespace. */
  private static final Set<String> OF_CLUSTER =
      Set.of("kube-root-ca.crt", "openshift-service-ca.crt");

  private static final List<String> FILLED =
      List.of(
          "config.openshift.io/inject-trusted-cabundle",
          "service.beta.openshift.io/inject-cabundle",
          "trust.cert-manager.io/bundle");

  /** Whether each cluster writes its own certificate authorities into a ConfigMap. */
  public static boolean isFilledBySite(JsonNode object) {
    JsonNode metadata = object.path("metadata");
    return OF_CLUSTER.contains(metadata.path("name").asText())
        || Stream.of(metadata.path("labels"), metadata.path("annotations"))
            .anyMatch(marks -> FILLED.stream().anyMatch(marks::has));
  }

  /** Whether copies lack this label or annotation. */
  public static boolean isNotCopied(String key) {
    return isOwnership(key) || isOfCluster(key);
  }

  /** Whether an installer or operator knows by this mark what it owns. */
  static boolean isOwnership(String key) {
    return isFormerOwnership(key) || startsWithAny(key, OWNERSHIP_SINCE_8);
  }

  /** Whether stored format 7 knew this mark as one of an installer or operator. */
  static boolean isFormerOwnership(String key) {
    return startsWithAny(key, OWNERSHIP);
  }

  /** Whether the mark ties an object to its cluster in any other way. */
  static boolean isOfCluster(String key) {
    return startsWithAny(key, TRACKING) || startsWithAny(key, BOOKKEEPING);
  }

  private static boolean startsWithAny(String key, List<String> prefixes) {
    for (String prefix : prefixes) {
      if (key.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  private ForeignMarks() {}
}
