package io.siterecovery.pgctl.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.DocumentOption;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.KubeconfigCopy;
import io.siterecovery.pgctl.connection.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code pgctl config view}: prints the settings. It opens no kubeconfig and prints no unknown key,
 * so its output is safe to share.
 */
@Command(name = "view", description = "Print the settings, without credentials.")
public final class ConfigViewCommand implements Callable<Integer> {

  @Mixin private final DocumentOption output = new DocumentOption();
  private final Connection clusters;

  ConfigViewCommand() {
    this(new Connection());
  }

  public ConfigViewCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Settings settings = clusters.settings();
    Path file = settings.folder().resolve("config");
    ObjectNode view = ResourceJson.mapper().createObjectNode().put("file", file.toString());
    List<String> lines = new ArrayList<>(List.of("# " + file));
    List<String> sources = new ArrayList<>();
    for (String key : Settings.keys()) {
      String value = settings.value(key);
      if (value != null && key.equals(Settings.ONBOARDING_SERVER)) {
        value = value.replaceFirst("^(\\w+://)?.*@", "$1REDACTED@");
      }
      view.withObject("/settings").put(key, value);
      lines.add(key + "=" + (value == null ? "" : value));
      if (value != null && key.endsWith("_CLUSTER")) {
        Path own = new KubeconfigCopy(settings.folder(), value).file();
        boolean exists = Files.exists(own);
        view.withObject("/kubeconfigs").put(value, exists ? own.toString() : null);
        sources.add("# " + value + ": " + (exists ? own : "the kubectl context of this name"));
      }
    }
    lines.addAll(sources);
    output.print(clusters.terminal(), view, lines);
    return 0;
  }
}
