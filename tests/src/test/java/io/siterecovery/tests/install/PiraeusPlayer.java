package io.siterecovery.tests.install;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Does on one cluster what the tests need of the Piraeus operator and of a load balancer. */
record PiraeusPlayer(KubernetesClient client) {

  static final String ADDRESS = "192.0.2.10";

  private static final YAMLMapper YAML = new YAMLMapper();
  private static final String AVAILABLE =
      """
      {"status": {"conditions": [{"type": "Available", "status": "True", "reason": "AsExpected",
      "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}""";

  /**
   * Stands in for the manifest of a Piraeus release. Its CRDs accept any field, unless {@code
   * -Dpiraeus.crds} names a file with the real ones.
   */
  static String release() throws IOException {
    String real = System.getProperty("piraeus.crds");
    return "---\n{apiVersion: v1, kind: Namespace, metadata: {name: piraeus-datastore}}\n---\n"
        + (real != null
            ? Files.readString(Path.of(real))
            : Stream.of("LinstorCluster", "LinstorSatelliteConfiguration", "LinstorSatellite")
                .map(PiraeusPlayer::crd)
                .collect(Collectors.joining("---\n")));
  }

  private static String crd(String kind) {
    return """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: %2$s.piraeus.io}
        spec:
          group: piraeus.io
          scope: Cluster
          names: {kind: %1$s, plural: %2$s}
          versions:
            - name: v1
              served: true
              storage: true
              subresources: {status: {}}
              schema:
                openAPIV3Schema:
                  type: object
                  properties:
                    status: {type: object, x-kubernetes-preserve-unknown-fields: true}
                    spec:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        affinityController: {type: object, x-kubernetes-preserve-unknown-fields: true}
        """
        .formatted(kind, plural(kind));
  }

  /** Gives the controller's Service an address, and reports each LinstorCluster as available. */
  void reconcile() {
    for (var service : client.services().inNamespace("piraeus-datastore").list().getItems()) {
      client
          .resource(service)
          .subresource("status")
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              "{\"status\": {\"loadBalancer\": {\"ingress\": [{\"ip\": \"" + ADDRESS + "\"}]}}}");
    }
    if (client
            .apiextensions()
            .v1()
            .customResourceDefinitions()
            .withName("linstorclusters.piraeus.io")
            .get()
        != null) {
      list("LinstorCluster").forEach(one -> reportAvailable("LinstorCluster", one));
    }
  }

  /** Merges all configurations into one LinstorSatellite for each node, which is online. */
  void createSatellites() throws IOException {
    for (Node node : client.nodes().list().getItems()) {
      ObjectNode satellite =
          YAML.createObjectNode()
              .put("apiVersion", "piraeus.io/v1")
              .put("kind", "LinstorSatellite");
      satellite.putObject("metadata").put("name", node.getMetadata().getName());
      ObjectNode spec = satellite.putObject("spec");
      spec.putObject("clusterRef").put("name", "linstorcluster");
      for (GenericKubernetesResource configuration : list("LinstorSatelliteConfiguration")) {
        JsonNode wanted = YAML.valueToTree(configuration.<Object>get("spec"));
        for (String field : List.of("properties", "storagePools")) {
          wanted.path(field).forEach(spec.withArrayProperty(field)::add);
        }
        if (wanted.has("podTemplate")) {
          spec.withArrayProperty("patches")
              .addObject()
              .put("patch", "{\"spec\":{\"template\":" + wanted.get("podTemplate") + "}}");
        }
      }
      reportAvailable(
          "LinstorSatellite",
          client
              .genericKubernetesResources(context("LinstorSatellite"))
              .resource(YAML.treeToValue(satellite, GenericKubernetesResource.class))
              .create());
    }
  }

  private List<GenericKubernetesResource> list(String kind) {
    return client.genericKubernetesResources(context(kind)).list().getItems();
  }

  private void reportAvailable(String kind, GenericKubernetesResource object) {
    if (object.get("status") == null) {
      client
          .genericKubernetesResources(context(kind))
          .resource(object)
          .subresource("status")
          .patch(PatchContext.of(PatchType.JSON_MERGE), AVAILABLE);
    }
  }

  private static ResourceDefinitionContext context(String kind) {
    return new ResourceDefinitionContext.Builder()
        .withGroup("piraeus.io")
        .withVersion("v1")
        .withKind(kind)
        .withPlural(plural(kind))
        .withNamespaced(false)
        .build();
  }

  private static String plural(String kind) {
    return kind.toLowerCase(Locale.ROOT) + "s";
  }
}
