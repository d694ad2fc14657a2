package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import io.siterecovery.sandbox.players.Multus.Attachment;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the Job controller and the kubelet. In a namespace with {@link
 * WorkloadPlayers#RUNS_JOBS}, a Job's command really runs, as a {@link LocalContainer}. Elsewhere
 * no container runs: {@code false} fails, and so does a check that expects the API service to be
 * blocked when it is not. A probe fails unless it reaches VMs of its namespace at its addresses.
 * Every other program succeeds.
 */
final class JobPlayer implements WorkQueue.Work, AutoCloseable {

  private static final Map<String, ?> KILLED = Map.of("exitCode", 137);

  /** By the key of their Job. */
  private final Map<String, LocalContainer> running = new ConcurrentHashMap<>();

  private final ClusterApi api;
  private final ClusterView view;
  private final Multus multus;

  JobPlayer(ClusterApi api, ClusterView view) {
    this.api = api;
    this.view = view;
    this.multus = new Multus(api);
  }

  @Override
  public boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey name = VmKey.parse(key);
    Optional<Job> found = view.jobs.get(name.namespace(), name.name());
    if (found.isEmpty() || hasEnded(found.get()) || KubeVirt.isDeleting(found.get())) {
      Optional.ofNullable(running.remove(key)).ifPresent(LocalContainer::close);
      return true;
    }
    Job job = found.get();
    PodSpec spec = job.getSpec().getTemplate().getSpec();
    Container container = spec.getContainers().getFirst();
    String request = networksOf(job);
    Optional<List<Attachment>> attached =
        request.isEmpty() || !multus.isRunning()
            ? Optional.of(List.of())
            : multus.attach(name.namespace(), spec.getNodeName(), request);
    if (attached.isEmpty()) {
      // Its pod never starts, and is deleted at the Job's deadline.
      return finish(name, true, KILLED);
    }
    // Simulated guests have no ports, and their addresses must never be called.
    Map<String, ?> terminated =
        !spec.getHostAliases().isEmpty() && !findsVms(spec, name.namespace(), attached.get())
            ? Map.of("exitCode", 1, "message", "no answer")
            : spec.getHostAliases().isEmpty() && runsJobs(name.namespace())
                ? runLocally(key, job)
                : run(container, name.namespace());
    if (terminated == null) {
      return false;
    }
    boolean fails = !Objects.equals(terminated.get("exitCode"), 0);
    String pods = "/api/v1/namespaces/%s/pods".formatted(name.namespace());
    String pod = name.name() + "-1";
    Response created = ClusterApi.await(api.create(pods, pod(job, pod, container, attached.get())));
    if (!created.ok() && !created.conflict()) {
      return created.missing() || created.refused();
    }
    ClusterApi.await(api.merge(pods + "/" + pod + "/status", ended(fails, terminated)));
    return finish(name, fails, terminated);
  }

  private static String networksOf(Job job) {
    return Optional.ofNullable(job.getSpec().getTemplate().getMetadata())
        .map(ObjectMeta::getAnnotations)
        .map(annotations -> annotations.get(Multus.REQUEST))
        .orElse("");
  }

  private boolean finish(VmKey name, boolean fails, Map<String, ?> terminated)
      throws IOException, InterruptedException {
    Response response =
        ClusterApi.await(
            api.merge(
                "/apis/batch/v1/namespaces/%s/jobs/%s/status"
                    .formatted(name.namespace(), name.name()),
                Map.of("status", finished(fails, terminated))));
    return response.ok() || response.missing();
  }

  @Override
  public void close() {
    running.values().forEach(LocalContainer::close);
  }

  private boolean runsJobs(String namespace) throws IOException, InterruptedException {
    return read("/api/v1/namespaces/" + namespace)
        .at("/metadata/annotations")
        .has(WorkloadPlayers.RUNS_JOBS);
  }

  private boolean findsVms(PodSpec pod, String namespace, List<Attachment> attached)
      throws IOException, InterruptedException {
    JsonNode guests =
        read("/apis/kubevirt.io/v1/namespaces/%s/virtualmachineinstances".formatted(namespace));
    for (HostAlias host : pod.getHostAliases()) {
      boolean found = false;
      for (JsonNode guest : guests.path("items")) {
        found |= multus.reaches(attached, guest, host.getIp());
      }
      if (!found) {
        return false;
      }
    }
    return true;
  }

  private JsonNode read(String path) throws IOException, InterruptedException {
    Response response = ClusterApi.await(api.get(path));
    if (!response.ok() && !response.missing()) {
      throw new IOException("cannot read " + path);
    }
    return new ObjectMapper().readTree(response.body());
  }

  /** Null while the container runs. */
  private @Nullable Map<String, ?> runLocally(String key, Job job)
      throws IOException, InterruptedException {
    LocalContainer container = running.get(key);
    if (container == null) {
      container = new LocalContainer(api, job.getMetadata().getNamespace());
      try {
        container.start(job.getSpec().getTemplate().getSpec());
      } catch (IOException e) {
        container.close();
        throw e;
      }
      running.put(key, container);
    }
    Optional<Map<String, ?>> terminated = container.terminated();
    Long deadline = job.getSpec().getActiveDeadlineSeconds();
    if (terminated.isEmpty() && deadline != null && container.age().toSeconds() >= deadline) {
      container.close();
      return KILLED;
    }
    return terminated.orElse(null);
  }

  private Map<String, ?> run(Container container, String namespace)
      throws IOException, InterruptedException {
    if (container.getCommand().toString().contains("KUBERNETES_SERVICE_HOST")
        && !blocksEgress(namespace)) {
      return Map.of("exitCode", 3, "message", "a pod reached the Kubernetes API service");
    }
    return Map.of("exitCode", container.getCommand().equals(List.of("false")) ? 1 : 0);
  }

  /** A cluster with the namespace kube-flannel has Flannel, which ignores NetworkPolicies. */
  private boolean blocksEgress(String namespace) throws IOException, InterruptedException {
    Response flannel = ClusterApi.await(api.get("/api/v1/namespaces/kube-flannel"));
    Response policies =
        ClusterApi.await(
            api.get(
                "/apis/networking.k8s.io/v1/namespaces/%s/networkpolicies".formatted(namespace)));
    if (!policies.ok() || !(flannel.ok() || flannel.missing())) {
      throw new IOException("cannot read the network's configuration");
    }
    return flannel.missing()
        && new ObjectMapper()
            .readTree(policies.body())
            .path("items")
            .valueStream()
            .anyMatch(CopyRules::isClosed);
  }

  private static boolean hasEnded(Job job) {
    return job.getStatus() != null && !job.getStatus().getConditions().isEmpty();
  }

  private static Map<String, ?> pod(
      Job job, String name, Container container, List<Attachment> attached) {
    return Map.of(
        "apiVersion",
        "v1",
        "kind",
        "Pod",
        "metadata",
        Map.of(
            "name",
            name,
            "annotations",
            attached.isEmpty() ? Map.of() : Map.of(Multus.STATUS, Multus.status(attached)),
            "labels",
            Map.of("job-name", job.getMetadata().getName()),
            "ownerReferences",
            List.of(
                Map.of(
                    "apiVersion",
                    "batch/v1",
                    "kind",
                    "Job",
                    "name",
                    job.getMetadata().getName(),
                    "uid",
                    job.getMetadata().getUid()))),
        "spec",
        Map.of(
            "restartPolicy",
            "Never",
            "containers",
            List.of(Map.of("name", container.getName(), "image", container.getImage()))));
  }

  /** An API server refuses a final condition without the one that announces it. */
  private static Map<String, ?> finished(boolean fails, Map<String, ?> terminated) {
    String reason =
        terminated.equals(KILLED)
            ? "DeadlineExceeded"
            : fails ? "BackoffLimitExceeded" : "CompletionsReached";
    List<Map<String, String>> conditions =
        (fails ? Stream.of("FailureTarget", "Failed") : Stream.of("SuccessCriteriaMet", "Complete"))
            .map(type -> Map.of("type", type, "reason", reason, "status", "True"))
            .toList();
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    return fails
        ? Map.of("conditions", conditions, "startTime", now)
        : Map.of("conditions", conditions, "startTime", now, "completionTime", now);
  }

  private static Map<String, ?> ended(boolean fails, Map<String, ?> terminated) {
    return Map.of(
        "status",
        Map.of(
            "phase",
            fails ? "Failed" : "Succeeded",
            "containerStatuses",
            List.of(Map.of("name", "probe", "state", Map.of("terminated", terminated)))));
  }
}
