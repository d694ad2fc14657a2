package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Installs the admission policies in deploy/ that record and protect a failover's requester. */
final class RequesterPolicies {

  private static final String GROUP = "admissionregistration.k8s.io";

  /**
   * Installs the policies. Older API servers do not support them, so failovers there do not record
   * their requester.
   */
  static void apply(SiteApi api, Path home, ProgressPrinter progress) {
    List<String> files =
        api.role() == Role.QUORUM
            ? List.of("policy-orders.yaml", "policy-zones.yaml", "policy-orders-of-all.yaml")
            : List.of("policy-orders-of-all.yaml");
    for (String file : files) {
      try {
        install(api, home.resolve("deploy").resolve(file));
      } catch (QuickstartFailure e) {
        progress.log(
            "some failovers will not record their requester: %s", String.valueOf(e.getMessage()));
        return;
      }
    }
  }

  static void install(SiteApi api, Path manifest) {
    read(manifest).forEach(policy -> api.ensure(kind(policy), policy));
  }

  private static ResourceKind kind(ObjectNode policy) {
    String kind = policy.path("kind").asText();
    String plural = kind.toLowerCase(Locale.ROOT).replaceFirst("policy$", "policie") + "s";
    return new ResourceKind(GROUP, "v1", kind, plural, false);
  }

  private static List<ObjectNode> read(Path manifest) {
    try (MappingIterator<ObjectNode> documents =
        new YAMLMapper().readerFor(ObjectNode.class).readValues(manifest.toFile())) {
      return documents.readAll();
    } catch (IOException e) {
      throw new QuickstartFailure(manifest + ": " + e.getMessage(), e);
    }
  }

  private RequesterPolicies() {}
}
