package io.siterecovery.pgctl.deployment.verify;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.RbacPermission;
import io.siterecovery.pgctl.config.VersionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The versions that a verification has run against, as far as the user may read them. */
final class VerifyVersions {

  private static final String UNKNOWN = "unknown";
  private static final RbacPermission KUBEVIRT =
      new RbacPermission("list", "subresources.kubevirt.io", "version");

  /** Adds them to a document, and returns them as lines. */
  static List<String> read(VerifyRun run, ObjectNode versions) {
    String controlPlane =
        ifGranted(
            run.quorum(),
            RbacPermission.to("list", ResourceKind.DEPLOYMENT),
            () -> VersionCommand.controlPlane(run.quorum()));
    versions.put("pgctl", VersionCommand.CLIENT).put("controlPlane", controlPlane);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Versions: pgctl %s, control plane %s".formatted(VersionCommand.CLIENT, controlPlane));
    for (ApiServer api : Stream.of(run.primary(), run.dr(), run.quorum()).distinct().toList()) {
      ObjectNode cluster = versions.withArray("/clusters").addObject().put("name", api.name());
      String kubernetes = orUnknown(() -> version(api, "/version"));
      cluster.put("kubernetes", kubernetes);
      String line = "  %s: Kubernetes %s".formatted(api.name(), kubernetes);
      if (run.sites().contains(api)) {
        String kubeVirt =
            ifGranted(
                api, KUBEVIRT, () -> version(api, "/apis/subresources.kubevirt.io/v1/version"));
        cluster.put("kubevirt", kubeVirt);
        line += ", KubeVirt " + kubeVirt;
      }
      lines.add(line);
    }
    return lines;
  }

  private static String version(ApiServer api, String path) {
    return api.get(path).path("gitVersion").asText();
  }

  private static String ifGranted(ApiServer api, RbacPermission needed, Supplier<String> version) {
    return orUnknown(() -> needed.isGranted(api, "") ? version.get() : "");
  }

  private static String orUnknown(Supplier<String> version) {
    try {
      String read = version.get();
      return read.isEmpty() ? UNKNOWN : read;
    } catch (Failure e) {
      return UNKNOWN;
    }
  }

  private VerifyVersions() {}
}
