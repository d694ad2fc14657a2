package io.siterecovery.pgctl.config;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import io.siterecovery.pgctl.connection.KubeconfigCopy;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The clusters of {@code pgctl init}, after all of them were found.
 *
 * @param files the kubeconfig of each cluster that is no kubectl context
 */
record Registration(Map<Role, String> names, Map<String, Path> files) {

  /**
   * @param kubeconfigs those that kubectl reads
   * @param folder where the playbook expects a file {@code config-NAME} for each cluster
   */
  static Registration of(Map<Role, String> names, List<Path> kubeconfigs, Path folder) {
    String primary = names.get(Role.PRIMARY);
    if (primary != null && primary.equals(names.get(Role.DR))) {
      throw Failure.configuration("--primary and --dr must be different clusters");
    }
    List<String> contexts =
        kubeconfigs.stream().anyMatch(Files::exists)
            ? UserKubeconfig.read(kubeconfigs).contexts()
            : List.of();
    Map<String, Path> files = new HashMap<>();
    names.forEach((role, name) -> {
      if (contexts.contains(name)) {
        return;
      }
      if (!name.matches("[\\w.-]+") || !Files.exists(folder.resolve("config-" + name))) {
        throw Failure.configuration(
            "--%s is %s, but there is no such kubectl context, and no file config-NAME for it in %s. Contexts: %s"
                .formatted(
                    role.value(),
                    Failure.quoted(name),
                    folder,
                    contexts.isEmpty() ? "none" : String.join(", ", contexts)));
      }
      files.put(name, folder.resolve("config-" + name));
    });
    return new Registration(names, files);
  }

  void saveIn(Settings settings) {
    for (String name : names.values()) {
      Path copy = new KubeconfigCopy(settings.folder(), name).file();
      if (!files.containsKey(name) && Files.exists(copy)) {
        throw Failure.configuration(
            "pgctl would use %s instead of the context %s. Remove that file first"
                .formatted(copy, name));
      }
    }
    settings.create();
    files.forEach((name, file) -> new KubeconfigCopy(settings.folder(), name).replaceWith(file));
    names.forEach((role, name) -> settings.set(role.name() + "_CLUSTER", name));
  }
}
