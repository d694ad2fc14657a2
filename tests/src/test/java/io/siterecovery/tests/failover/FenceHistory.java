package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.model.ApiGroups;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Every version that a site's fence and admission policies have had since this was created. */
final class FenceHistory {
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";
  private static final List<String> POLICIES =
      List.of(
          ADMISSION + "validatingadmissionpolicies",
          ADMISSION + "validatingadmissionpolicybindings");
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Kubectl site;
  private final String configMaps;
  private final Map<String, String> versions = new HashMap<>();

  FenceHistory(Kubectl site, String namespace) throws IOException {
    this.site = site;
    this.configMaps = "/api/v1/namespaces/%s/configmaps".formatted(namespace);
    for (String path : Stream.concat(Stream.of(configMaps), POLICIES.stream()).toList()) {
      JsonNode list = JSON.readTree(site.ok("get", "--raw", path));
      versions.put(path, list.at("/metadata/resourceVersion").asText());
    }
  }

  /** Asserts that the fence has changed, and has held these VMs at every moment. */
  void alwaysHeld(String... vms) throws IOException {
    assertThat(events(configMaps))
        .filteredOn(event -> event.at("/object/metadata/name").asText().equals(ApiGroups.FENCE))
        .isNotEmpty()
        .allSatisfy(event -> {
          assertThat(event.path("type").asText()).isEqualTo("MODIFIED");
          assertThat(event.at("/object/data").fieldNames()).toIterable().contains(vms);
        });
    for (String path : POLICIES) {
      assertThat(events(path))
          .as("policies are updated in place")
          .allSatisfy(event -> assertThat(event.path("type").asText()).isIn("ADDED", "MODIFIED"));
    }
  }

  private List<JsonNode> events(String path) throws IOException {
    String watch = path + "?watch=1&timeoutSeconds=1&resourceVersion=" + versions.get(path);
    return JSON.readerFor(JsonNode.class)
        .<JsonNode>readValues(site.ok("get", "--raw", watch))
        .readAll();
  }
}
