package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.model.ApiGroups;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final Map<String, JsonNode> lists = new HashMap<>();

  FenceHistory(Kubectl site, String namespace) throws IOException {
    this.site = site;
    this.configMaps = "/api/v1/namespaces/%s/configmaps".formatted(namespace);
    for (String path : Stream.concat(Stream.of(configMaps), POLICIES.stream()).toList()) {
      lists.put(path, JSON.readTree(site.ok("get", "--raw", path)));
    }
  }

  /** Asserts that the fence holds these VMs, and that none of them has left it at any moment. */
  void neverReleased(String... vms) throws IOException {
    List<JsonNode> events = events(configMaps);
    assertThat(events).noneMatch(event -> event.path("type").asText().equals("DELETED"));
    Stream<JsonNode> later = events.stream().map(event -> event.path("object"));
    List<String> held = List.of();
    for (JsonNode map :
        Stream.concat(list(configMaps).path("items").valueStream(), later).toList()) {
      if (map.at("/metadata/name").asText().equals(ApiGroups.FENCE)) {
        List<String> now = Stream.of(vms).filter(map.path("data")::has).toList();
        assertThat(now).containsAll(held);
        held = now;
      }
    }
    assertThat(held).containsExactly(vms);
    for (String path : POLICIES) {
      assertThat(events(path))
          .as("policies are updated in place")
          .allSatisfy(event -> assertThat(event.path("type").asText()).isIn("ADDED", "MODIFIED"));
    }
  }

  private JsonNode list(String path) {
    return Objects.requireNonNull(lists.get(path));
  }

  private List<JsonNode> events(String path) throws IOException {
    String version = list(path).at("/metadata/resourceVersion").asText();
    String watch = path + "?watch=1&timeoutSeconds=1&resourceVersion=" + version;
    return JSON.readerFor(JsonNode.class)
        .<JsonNode>readValues(site.ok("get", "--raw", watch))
        .readAll();
  }
}
