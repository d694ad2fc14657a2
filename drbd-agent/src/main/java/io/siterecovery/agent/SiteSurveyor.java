package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.agent.core.SiteSurvey;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Reads a {@link SiteSurvey} from the start guards that control planes keep on Namespaces. */
final class SiteSurveyor {

  private static final String GUARD = "start-guard.siterecovery.trilio.io/";
  private static final String BOOTS = "released-boots.siterecovery.trilio.io/";
  private static final String HELD = "held-vms.siterecovery.trilio.io/";

  static SiteSurvey read(KubernetesCalls calls, String bootId)
      throws IOException, InterruptedException {
    Set<String> guarded = new HashSet<>();
    Set<String> unguarded = new HashSet<>();
    // A namespace with an active group is unguarded until its label shows otherwise.
    calls.forEach(
        "/apis/siterecovery.trilio.io/v1alpha1/protectiongroups",
        group -> {
          if (!group.at("/status/activeCluster").asText().isEmpty()) {
            unguarded.add(group.at("/metadata/namespace").asText());
          }
        });
    Set<String> unenforced = new HashSet<>();
    calls.forEach(
        "/api/v1/namespaces",
        namespace -> {
          JsonNode meta = namespace.path("metadata");
          String name = meta.path("name").asText();
          for (Map.Entry<String, JsonNode> label : meta.path("labels").properties()) {
            if (label.getKey().startsWith(GUARD)) {
              unguarded.remove(name);
              String deployment = label.getKey().substring(GUARD.length());
              if (!isReleased(meta.path("annotations"), deployment, bootId)) {
                boolean enforced = label.getValue().asText().equals("policy");
                (enforced ? guarded : unenforced).add(name);
              }
            }
          }
        });
    unguarded.addAll(unenforced);
    return new SiteSurvey(guarded, unguarded);
  }

  private static boolean isReleased(JsonNode annotations, String deployment, String bootId) {
    return annotations.path(BOOTS + deployment).asText().contains(bootId)
        && annotations.path(HELD + deployment).asText().isEmpty();
  }

  private SiteSurveyor() {}
}
