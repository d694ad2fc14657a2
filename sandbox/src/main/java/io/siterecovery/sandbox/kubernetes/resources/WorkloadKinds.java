package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.api.Strategy;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Rules of kinds with a pod template. This server does not create the pods. */
final class WorkloadKinds {

  private static final String IMMUTABLE = "field is immutable";
  private static final String STATEFUL_SET =
      "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',"
          + " 'updateStrategy', 'persistentVolumeClaimRetentionPolicy' and"
          + " 'minReadySeconds' are forbidden";

  private WorkloadKinds() {}

  /**
   * Rules of Deployments, DaemonSets and StatefulSets: the selector matches the template and is
   * immutable.
   */
  static final class SelectingStrategy implements Strategy {
    @Override
    public void prepareCreate(ObjectNode object) {
      object.putObject("status");
    }

    @Override
    public boolean countsGenerations() {
      return true;
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode before) {
      List<FieldError> errors = new ArrayList<>();
      JsonNode spec = object.path("spec");
      JsonNode selector = spec.path("selector");
      JsonNode labels = spec.path("template").path("metadata").path("labels");
      if (selector.isMissingNode()) {
        errors.add(FieldError.required("spec.selector", ""));
      }
      for (Map.Entry<String, JsonNode> label : selector.path("matchLabels").properties()) {
        if (!label.getValue().equals(labels.path(label.getKey()))) {
          errors.add(
              FieldError.invalid(
                  "spec.template.metadata.labels",
                  FieldError.shown(labels),
                  "`selector` does not match template `labels`"));
          break;
        }
      }
      if (before != null && !selector.equals(before.path("spec").path("selector"))) {
        errors.add(
            Json.text(object, "kind").equals("StatefulSet")
                ? FieldError.forbidden("spec", STATEFUL_SET)
                : FieldError.invalid("spec.selector", FieldError.shown(selector), IMMUTABLE));
      }
      containers(spec.path("template"), "spec.template", errors);
      return errors;
    }
  }

  /** Gives a Service an address, at which nothing answers. */
  static final class ServiceStrategy implements Strategy {
    private final AtomicInteger allocated = new AtomicInteger(10);

    @Override
    public void prepareCreate(ObjectNode object) {
      ObjectNode spec = object.withObject("/spec");
      if (!spec.has("clusterIP") && !spec.has("externalName")) {
        int next = allocated.incrementAndGet();
        spec.put("clusterIP", "10.96.%d.%d".formatted(next >> 8 & 0xff, next & 0xff));
      }
    }
  }

  /** Rules of Jobs: the template is immutable. */
  static final class JobStrategy implements Strategy {
    @Override
    public void prepareCreate(ObjectNode object) {
      object.putObject("status");
    }

    @Override
    public boolean countsGenerations() {
      return true;
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode before) {
      List<FieldError> errors = new ArrayList<>();
      JsonNode template = object.path("spec").path("template");
      containers(template, "spec.template", errors);
      restarts(template, "spec.template", errors);
      if (before != null && !template.equals(before.path("spec").path("template"))) {
        errors.add(FieldError.invalid("spec.template", FieldError.shown(template), IMMUTABLE));
      }
      return errors;
    }
  }

  static final class CronJobStrategy implements Strategy {
    @Override
    public void prepareCreate(ObjectNode object) {
      object.putObject("status");
    }

    @Override
    public boolean countsGenerations() {
      return true;
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode before) {
      List<FieldError> errors = new ArrayList<>();
      JsonNode spec = object.path("spec");
      if (Json.text(spec, "schedule").isEmpty()) {
        errors.add(FieldError.required("spec.schedule", ""));
      }
      JsonNode template = spec.path("jobTemplate").path("spec").path("template");
      containers(template, "spec.jobTemplate.spec.template", errors);
      restarts(template, "spec.jobTemplate.spec.template", errors);
      return errors;
    }
  }

  /** Rules of PodDisruptionBudgets: they accept one limit only. */
  static final class DisruptionStrategy implements Strategy {
    @Override
    public void prepareCreate(ObjectNode object) {
      object.putObject("status");
    }

    @Override
    public boolean countsGenerations() {
      return true;
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode before) {
      JsonNode spec = object.path("spec");
      return spec.has("minAvailable") && spec.has("maxUnavailable")
          ? List.of(
              FieldError.invalid(
                  "spec",
                  FieldError.shown(spec),
                  "minAvailable and maxUnavailable cannot be both set"))
          : List.of();
    }
  }

  private static void containers(JsonNode template, String path, List<FieldError> errors) {
    JsonNode containers = template.path("spec").path("containers");
    if (containers.isEmpty()) {
      errors.add(FieldError.required(path + ".spec.containers", ""));
    }
    for (int i = 0; i < containers.size(); i++) {
      for (String field : List.of("name", "image")) {
        if (Json.text(containers.get(i), field).isEmpty()) {
          errors.add(FieldError.required(path + ".spec.containers[" + i + "]." + field, ""));
        }
      }
    }
  }

  private static void restarts(JsonNode template, String path, List<FieldError> errors) {
    JsonNode policy = template.path("spec").path("restartPolicy");
    if (!List.of("OnFailure", "Never").contains(policy.asText())) {
      errors.add(
          FieldError.required(
              path + ".spec.restartPolicy", "valid values: \"OnFailure\", \"Never\""));
    }
  }
}
