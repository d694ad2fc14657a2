package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The first container of a pod, as a process of this machine. The image is ignored, so the command
 * must be installed. The container gets its variables, and its ConfigMaps in a temporary folder.
 */
final class LocalContainer implements AutoCloseable {

  /** What a container runtime reports for a command that does not exist. */
  private static final int CANNOT_START = 128;

  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*)\\)");

  private final ClusterApi api;
  private final String namespace;
  private final Path folder = Files.createTempDirectory("sandbox-job");
  private final Instant started = Instant.now();
  private final Map<String, String> variables = new LinkedHashMap<>();

  /** The local folder of each mount path. */
  private final Map<String, Path> mounts = new HashMap<>();

  private @Nullable Process process;

  LocalContainer(ClusterApi api, String namespace) throws IOException {
    this.api = api;
    this.namespace = namespace;
  }

  void start(PodSpec pod) throws IOException, InterruptedException {
    Container container = pod.getContainers().getFirst();
    for (VolumeMount mount : container.getVolumeMounts()) {
      for (Volume volume : pod.getVolumes()) {
        if (volume.getName().equals(mount.getName()) && volume.getConfigMap() != null) {
          mount(mount.getMountPath(), data("configmaps", volume.getConfigMap().getName()));
        }
      }
    }
    for (EnvVar variable : container.getEnv()) {
      value(variable).ifPresent(value -> variables.put(variable.getName(), value));
    }
    List<String> command =
        Stream.concat(container.getCommand().stream(), container.getArgs().stream())
            .map(this::expand)
            .toList();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(Map.of("HOME", folder.toString(), "LANG", "C.UTF-8"));
    builder.environment().putAll(variables);
    try {
      process = command.isEmpty() ? null : builder.start();
    } catch (IOException notInstalled) {
      Files.writeString(folder.resolve("output"), String.valueOf(notInstalled.getMessage()));
    }
  }

  private void mount(String path, JsonNode files) throws IOException {
    Path local = Files.createDirectory(folder.resolve("volume-" + mounts.size()));
    for (Map.Entry<String, JsonNode> file : files.properties()) {
      Files.writeString(
          local.resolve(Path.of(file.getKey()).getFileName()), file.getValue().asText());
    }
    mounts.put(path, local);
  }

  private Optional<String> value(EnvVar variable) throws IOException, InterruptedException {
    if (variable.getValueFrom() == null || variable.getValueFrom().getSecretKeyRef() == null) {
      return Optional.ofNullable(variable.getValue()).map(this::expand);
    }
    var key = variable.getValueFrom().getSecretKeyRef();
    return Optional.ofNullable(data("secrets", key.getName()).path(key.getKey()).textValue())
        .map(encoded -> new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
  }

  private JsonNode data(String plural, String name) throws IOException, InterruptedException {
    Response found =
        ClusterApi.await(api.get("/api/v1/namespaces/%s/%s/%s".formatted(namespace, plural, name)));
    return new ObjectMapper().readTree(found.body()).path("data");
  }

  /** Replaces {@code $(NAME)} as the kubelet does, and a mount path at the start of the text. */
  private String expand(String text) {
    String expanded =
        REFERENCE
            .matcher(text)
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    found.group(1) == null
                        ? "$"
                        : variables.getOrDefault(found.group(1), found.group())));
    return mounts.entrySet().stream()
        .filter(mount -> expanded.startsWith(mount.getKey() + "/"))
        .findFirst()
        .map(mount -> mount.getValue() + expanded.substring(mount.getKey().length()))
        .orElse(expanded);
  }

  Duration age() {
    return Duration.between(started, Instant.now());
  }

  /** The container's {@code terminated} state; empty while it runs. */
  Optional<Map<String, ?>> terminated() throws IOException {
    if (process != null && process.isAlive()) {
      return Optional.empty();
    }
    int code = process == null ? CANNOT_START : process.exitValue();
    Path file = folder.resolve("output");
    String output =
        code == 0 || !Files.exists(file)
            ? ""
            : new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    return Optional.of(
        Map.of("exitCode", code, "message", output.substring(Math.max(0, output.length() - 2048))));
  }

  @Override
  public void close() {
    if (process != null) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException | UncheckedIOException leftInTheTemporaryFolder) {
      // A process that is being killed may still change its files.
    }
  }
}
