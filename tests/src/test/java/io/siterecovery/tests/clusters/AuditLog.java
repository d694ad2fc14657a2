package io.siterecovery.tests.clusters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The requests that a kube-apiserver has answered, without those of Kubernetes' own programs. */
record AuditLog(Path file) {

  static final String POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      rules:
      - {level: None, users: ["system:apiserver", "system:anonymous", "controllers"]}
      - {level: Metadata}
      """;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> WRITES =
      Set.of("create", "update", "patch", "delete", "deletecollection");

  Set<String> refusals() {
    return requests().stream()
        .filter(request ->
            request
                .path("annotations")
                .path("authorization.k8s.io/decision")
                .asText()
                .equals("forbid"))
        .map(request -> request.at("/responseStatus/message").asText())
        .collect(Collectors.toSet());
  }

  long writesOf(String user) {
    return requests().stream()
        .filter(request -> request.at("/user/username").asText().equals(user))
        .filter(request -> WRITES.contains(request.path("verb").asText()))
        .filter(request -> request.at("/responseStatus/code").asInt() < 300)
        .filter(request -> !request.path("requestURI").asText().contains("dryRun="))
        .filter(request -> !request.at("/objectRef/resource").asText().endsWith("reviews"))
        .count();
  }

  private List<JsonNode> requests() {
    try {
      String text = Files.readString(file);
      // The server may be in the middle of the last line.
      String complete = text.substring(0, text.lastIndexOf('\n') + 1);
      return JSON.readerFor(JsonNode.class).<JsonNode>readValues(complete).readAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
