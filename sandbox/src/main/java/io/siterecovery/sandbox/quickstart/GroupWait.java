package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.quickstart.Plan.Group;
import io.siterecovery.sandbox.quickstart.WatchReports.Observation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Waits until every group is validated, running and replicated to both sites. */
final class GroupWait {

  private final WatchReports sightings;
  private final ProgressPrinter progress;
  private final Map<String, String> missing = new LinkedHashMap<>();

  GroupWait(WatchReports sightings, ProgressPrinter progress) {
    this.sightings = sightings;
    this.progress = progress;
  }

  /**
   * @throws QuickstartFailure if a group is not ready by then; the message has its last state
   */
  void until(Plan plan, ProgressDeadline deadline) {
    for (Group group : plan.groups()) {
      missing.put(key(group), "has no status yet: is the control plane running?");
    }

    while (!missing.isEmpty()) {
      Optional<Observation> next = sightings.next(deadline);
      if (next.isEmpty()) {
        throw new QuickstartFailure(
            "not ready after %d s: %s".formatted(deadline.waited().toSeconds(), missing));
      }
      plan.groups().forEach(group -> observe(group, next.get()));
    }
  }

  private void observe(Group group, Observation observed) {
    if (observed.site() != Role.PRIMARY
        || !observed.kind().equals(group.kind())
        || !observed.namespace().equals(group.namespace())
        || !observed.name().equals(group.name())
        || !missing.containsKey(key(group))
        || observed.text("/status/state").isEmpty()) {
      return;
    }
    String state = observed.text("/status/state");
    String health = observed.text("/status/replicationHealth");
    String current = observed.text("/status/currentState");
    if (state.equals("Failed")) {
      // Not final: it is revalidated when its VMs and disks, which may be new, change.
      missing.put(key(group), "failed validation: " + refusal(observed));
    } else if (state.equals("Active") && health.equals("Healthy") && current.equals("running")) {
      missing.remove(key(group));
      progress.log(
          "group %s: %s, %s VMs, %s", key(group), state, observed.text("/status/vmCount"), health);
    } else {
      missing.put(key(group), "is %s, %s, %s".formatted(state, health, current));
    }
  }

  private static String refusal(Observation observed) {
    StringBuilder text = new StringBuilder();
    for (JsonNode condition : observed.object().orElseThrow().at("/status/conditions")) {
      if (condition.path("status").asText().equals("True")) {
        text.append(condition.path("message").asText()).append(' ');
      }
    }
    return text.toString().strip();
  }

  private static String key(Group group) {
    return group.namespace() + "/" + group.name();
  }
}
