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
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Does on one cluster what the tests need of the Piraeus operator and of a load balancer. */
record PiraeusPlayer(KubernetesClient client) {

  static final String ADDRESS = "192.0.2.10";

  private static final YAMLMapper YAML = new YAMLMapper();

  /** A node with this label lacks the disk for its storage pool. */
  static final String NO_DISK = "example.com/no-disk";

  /** The form of Piraeus 2.11's entry, with some of its rules. */
  static final String IMAGES =
      """
      base: quay.io/piraeusdatastore
      components:
        linstor-satellite: {image: piraeus-server, tag: v1.34.2}
        drbd-module-loader:
          tag: v9.3.3
          image: drbd9-resolute
          match:
            - {osImage: "Red Hat Enterprise Linux CoreOS 41[3-9]", image: drbd9-almalinux9}
            - {osImage: Red Hat Enterprise Linux CoreOS, image: drbd9-almalinux8}
            - {osImage: Ubuntu 24\\.04, image: drbd9-noble}
      """;

  private static final String CONFIG = "piraeus-operator-image-config";
  private static final String CONDITION =
      """
      {"type": "%s", "status": "%s", "reason": "%s", "message": "%s",
      "lastTransitionTime": "2026-01-01T00:00:00Z"}\
      """;

  /**
   * Stands in for the manifest of a Piraeus release. Its CRDs accept any field, unless {@code
   * -Dpiraeus.crds} names a file with the real ones.
   */
  static String release() throws IOException {
    String real = System.getProperty("piraeus.crds");
    return "---\n{apiVersion: v1, kind: Namespace, metadata: {name: piraeus-datastore}}\n---\n"
        + imageConfig(IMAGES)
        + """
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: piraeus-operator-controller-manager,
          namespace: piraeus-datastore, labels: {app.kubernetes.io/component: piraeus-operator}},
          spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}},
          spec: {containers: [{name: manager, image: none}]}}}}
        ---
        """
        + (real != null
            ? Files.readString(Path.of(real))
            : Stream.of("LinstorCluster", "LinstorSatelliteConfiguration", "LinstorSatellite")
                .map(PiraeusPlayer::crd)
                .collect(Collectors.joining("---\n")));
  }

  static String imageConfig(String images) {
    return """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: %s, namespace: piraeus-datastore}
    data:
      0_piraeus_datastore_images.yaml: |
    %s\
    """
        .formatted(CONFIG, images.indent(4));
  }

  /** The module loader of a node: the last entry that has one wins, and in it the first match. */
  String moduleLoader(String osImage) throws IOException {
    String image = "";
    var config = client.configMaps().inNamespace("piraeus-datastore").withName(CONFIG).get();
    for (String text : new TreeMap<>(config.getData()).values()) {
      JsonNode entry = YAML.readTree(text);
      JsonNode loader = entry.at("/components/drbd-module-loader");
      JsonNode rule =
          loader
              .path("match")
              .valueStream()
              .filter(one -> Pattern.compile(one.get("osImage").asText()).matcher(osImage).find())
              .findFirst()
              .orElse(loader);
      if (!loader.isMissingNode()) {
        image =
            "%s/%s:%s%s"
                .formatted(
                    entry.get("base").asText(),
                    rule.get("image").asText(),
                    loader.get("tag").asText(),
                    rule.has("digest") ? "@" + rule.get("digest").asText() : "");
      }
    }
    return image;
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

  /** Gives the controller's Service an address, and starts what each LinstorCluster asks for. */
  void reconcile() throws IOException {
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
      for (GenericKubernetesResource cluster : list("LinstorCluster")) {
        report("LinstorCluster", cluster, "");
        if (cluster.get("spec", "patches") == null) {
          reconcileSatellites();
        }
      }
    }
  }

  /** Merges all configurations into one LinstorSatellite for each node, which is online. */
  private void reconcileSatellites() throws IOException {
    var satellites = client.genericKubernetesResources(context("LinstorSatellite"));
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
      GenericKubernetesResource present = satellites.withName(node.getMetadata().getName()).get();
      report(
          "LinstorSatellite",
          present != null
              ? present
              : satellites
                  .resource(YAML.treeToValue(satellite, GenericKubernetesResource.class))
                  .create(),
          node.getMetadata().getLabels().containsKey(NO_DISK) ? "Device /dev/sdb not found" : "");
    }
  }

  private List<GenericKubernetesResource> list(String kind) {
    return client.genericKubernetesResources(context(kind)).list().getItems();
  }

  /** As in Piraeus, an object is available even if it could not be configured. */
  private void report(String kind, GenericKubernetesResource object, String error) {
    if (!error.equals(object.get("status", "conditions", 1, "message"))) {
      String available = CONDITION.formatted("Available", "True", "AsExpected", "");
      String configured =
          error.isEmpty()
              ? CONDITION.formatted("Configured", "True", "AsExpected", "")
              : CONDITION.formatted("Configured", "False", "Error", error);
      client
          .genericKubernetesResources(context(kind))
          .resource(object)
          .subresource("status")
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              "{\"status\": {\"conditions\": [%s, %s]}}".formatted(available, configured));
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
