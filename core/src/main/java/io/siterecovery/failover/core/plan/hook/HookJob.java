package io.siterecovery.failover.core.plan.hook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.HaController;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect.StartHook;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec.ProbeHook;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpecProbeBuilder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Builds the Job of one attempt of a hook. */
public final class HookJob {

  /** Has bash and timeout for probes, and Python for http hooks. */
  public static final String DEFAULT_IMAGE = "docker.io/library/python:3.15-slim";

  private static final Duration KEPT = Duration.ofDays(7);
  private static final String WEBHOOK = ProbeJob.script("/webhook.py");

  /**
   * What the platform and the site prescribe for our own pods.
   *
   * @param cidrs the ranges that http hooks may call, separated by commas
   * @param assignsUsers OpenShift gives each namespace its own users, and rejects ours
   */
  public record Platform(String image, String cidrs, boolean assignsUsers) {}

  private final Run run;
  private final StartHook start;
  private final Step hook;

  public HookJob(Run run, StartHook start) {
    this.run = run;
    this.start = start;
    this.hook = start.hook();
  }

  /** Whether the owner of a CronJob or Secret allows a plan to use it. */
  public static boolean consents(JsonNode object, String deployment, String plan) {
    String listed = object.at("/metadata/annotations").path(ApiGroups.HOOK_FOR).asText();
    return Stream.of(listed.split(","))
        .map(String::strip)
        .anyMatch((deployment + "/" + plan)::equals);
  }

  public ObjectNode of(JsonNode cronJob) {
    ObjectNode spec = cronJob.at("/spec/jobTemplate/spec").deepCopy();
    // The run counts the attempts, and its Job must have a deadline.
    spec.remove(
        List.of(
            "suspend",
            "selector",
            "manualSelector",
            "backoffLimitPerIndex",
            "maxFailedIndexes",
            "podFailurePolicy"));
    return job(spec);
  }

  /** The Secret reaches the pod by reference, so the Job holds no credential. */
  public ObjectNode webhook(Platform platform) {
    List<String> command =
        List.of(
            "python3",
            "-I",
            "-c",
            WEBHOOK,
            platform.cidrs(),
            Long.toString(Hook.timeout(hook).toSeconds()));
    ObjectNode spec =
        own(
            TestFailoverSpecProbeBuilder.builder()
                .name(hook.name())
                .exec(new Probe.Exec(command))
                .image(platform.image())
                .build(),
            platform);
    ArrayNode env = spec.withObject("/template/spec/containers/0").withArray("env");
    for (String key : List.of("url", "token", "ca.crt")) {
      env.addObject()
          .put("name", "HOOK_" + key.replace(".crt", "").toUpperCase(Locale.ROOT))
          .withObject("/valueFrom/secretKeyRef")
          .put("name", Hook.object(hook).name())
          .put("key", key)
          .put("optional", true);
    }
    return job(spec);
  }

  /**
   * @param address of the VM, or of its copy in a test
   */
  public ObjectNode probe(Platform platform, String address) {
    ProbeHook wanted = Objects.requireNonNull(hook.probe());
    String vm = Hook.object(hook).name();
    Probe probe =
        TestFailoverSpecProbeBuilder.builder()
            .name(hook.name())
            .vm(vm)
            .tcp(wanted.tcp())
            .http(wanted.http())
            .image(platform.image())
            .timeoutSeconds((int) Hook.timeout(hook).toSeconds())
            .build();
    ObjectNode spec = own(probe, platform);
    spec.withObject("/template/spec")
        .putArray("hostAliases")
        .addObject()
        .put("ip", address)
        .putArray("hostnames")
        .add(vm);
    return job(spec);
  }

  private static ObjectNode own(Probe probe, Platform platform) {
    ObjectNode spec = ProbeJob.spec(probe, Map.of(), JsonNodeFactory.instance.objectNode());
    if (platform.assignsUsers()) {
      spec.withObject("/template/spec/securityContext").remove(List.of("runAsUser", "runAsGroup"));
    }
    return spec;
  }

  private ObjectNode job(ObjectNode spec) {
    spec.put("backoffLimit", 0).put("activeDeadlineSeconds", Hook.deadline(hook).toSeconds());
    spec.withObject("/template/metadata/labels").put(ApiGroups.HOOK_LABEL, Hook.type(hook));
    spec.put("ttlSecondsAfterFinished", KEPT.toSeconds());
    ObjectNode pod = spec.withObject("/template/spec").put("restartPolicy", "Never");
    HaController.tolerate(pod);
    Stream.of("initContainers", "containers")
        .flatMap(list -> pod.path(list).valueStream())
        .forEach(this::addContext);
    SiteObjectName name = SiteObjectName.parse(start.job());
    ObjectNode job =
        JsonNodeFactory.instance.objectNode().put("apiVersion", "batch/v1").put("kind", "Job");
    job.putObject("metadata")
        .put("namespace", name.namespace())
        .put("name", name.name())
        .putObject("labels")
        .put(ApiGroups.RUN_UID, run.meta().uid());
    return job.set("spec", spec);
  }

  /** The context comes first, so that the container's own variables can refer to it. */
  private void addContext(JsonNode container) {
    Map<String, String> context = new LinkedHashMap<>();
    context.put("PLAN", String.valueOf(run.spec().plan()));
    context.put("RUN", run.name());
    context.put("TYPE", run.type());
    context.put("SOURCE", run.source().name());
    context.put("TARGET", run.target().name());
    context.put("STEP", hook.name());
    context.put("ATTEMPT", Integer.toString(start.attempt()));
    context.put("IDEMPOTENCY_KEY", run.meta().uid() + "/" + hook.name());
    ArrayNode env = JsonNodeFactory.instance.arrayNode();
    context.forEach((name, value) ->
        env.addObject().put("name", "RECOVERY_" + name).put("value", value.replace("$", "$$")));
    container
        .path("env")
        .valueStream()
        .filter(own -> !env.findValuesAsText("name").contains(own.path("name").asText()))
        .forEach(env::add);
    ((ObjectNode) container).set("env", env);
  }

  /** What it means that a hook's Job has reached its deadline. */
  public static String timeout(Step hook, boolean hadPod) {
    String text = "it did not succeed within %d s".formatted(Hook.deadline(hook).toSeconds());
    if (!hadPod) {
      return text
          + ", because no pod was created. Check the namespace's Pod Security level and quotas";
    }
    return hook.job() != null
        ? text
        : text + ". Check that its pod can be scheduled and can pull its image";
  }

  /** What the exit code of a failed hook means. */
  public static String failure(Step hook, int exitCode) {
    if (hook.probe() != null && exitCode == 1) {
      return "VM %s did not respond as expected".formatted(Hook.object(hook));
    }
    return switch (hook.http() == null ? 0 : exitCode) {
      case 2 ->
          "Secret %s is invalid: url must be http or https, token requires https, and ca.crt must be PEM"
              .formatted(Hook.object(hook));
      case 3 ->
          "the URL's address is outside the deployment's hook-cidrs. Ask the platform's administrator to add it";
      case 4 -> "the URL did not respond, or its certificate is not trusted";
      case 5 -> "the URL responded with a status other than 2xx";
      default -> "exited with code " + exitCode;
    };
  }
}
