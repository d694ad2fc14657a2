package io.siterecovery.tests.install;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatusBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.tests.clusters.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the pods of a cluster's Deployments and DaemonSets from their images, as its controllers and
 * kubelets do: each pod has an address, a token and the rights of its security context.
 */
final class ChartPods implements AutoCloseable {

  /** A deadline for failures only, so it suits the slowest machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final int MAX_STARTS = 3;

  private static final AtomicInteger ADDRESSES = new AtomicInteger(1);

  /** On loopback, and another one for each run of the tests. */
  private static final String NETWORK =
      "127.%d.%d."
          .formatted(
              ThreadLocalRandom.current().nextInt(1, 255),
              ThreadLocalRandom.current().nextInt(1, 255));

  /** The files and devices of a node that its pods see besides their image. */
  interface Devices {
    List<String> mounts(String node, boolean hostNetwork) throws IOException;
  }

  private record Running(Pod pod, String template, Process process) {}

  private final KubernetesClient client;
  private final TestCluster server;
  private final Podman podman;
  private final Path dir;
  private final Devices devices;
  private final PodFiles files;
  private final ChartServices services;

  /** One task at a time for each object, so that none is started twice. */
  private final Map<String, ExecutorService> workers = new HashMap<>();

  private final Map<String, List<Running>> pods = new HashMap<>();

  /** The node of the Deployments' pods; empty for none. */
  private volatile String ownNode = "";

  ChartPods(TestCluster server, Podman podman, Path dir, Devices devices) {
    this.server = server;
    this.podman = podman;
    this.dir = dir;
    this.devices = devices;
    client = client(server);
    files = new PodFiles(client, dir);
    services = new ChartServices(server, client, () -> NETWORK + ADDRESSES.getAndIncrement());
    var _ = client.apps().deployments().inAnyNamespace().inform(on(this::roll));
    var _ = client.apps().daemonSets().inAnyNamespace().inform(on(this::eachNode));
  }

  /** For a cluster without nodes, so that ports can be forwarded to its pods. */
  void runOn(String node) {
    services.addKubelet(node);
    ownNode = node;
  }

  void serveLogs(PodLogs logs) {
    services.serveLogs(logs);
  }

  private interface Look<T> {
    void at(T object) throws Exception;
  }

  private <T extends HasMetadata> ResourceEventHandler<T> on(Look<T> look) {
    return new ResourceEventHandler<>() {
      @Override
      public void onAdd(T object) {
        var _ = later(object, () -> look.at(object));
      }

      @Override
      public void onUpdate(T old, T object) {
        if (!old.getMetadata().getGeneration().equals(object.getMetadata().getGeneration())) {
          onAdd(object);
        }
      }

      @Override
      public void onDelete(T object, boolean unknown) {
        var _ = later(object, () -> stop(key(object), 0));
      }
    };
  }

  private interface Task {
    void run() throws Exception;
  }

  private synchronized CompletableFuture<Void> later(HasMetadata object, Task task) {
    ExecutorService worker =
        workers.computeIfAbsent(
            key(object),
            _ -> Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory()));
    return CompletableFuture.runAsync(
        () -> {
          try {
            task.run();
          } catch (Exception | AssertionError e) {
            System.err.println("pods of " + key(object) + ": " + e);
          }
        },
        worker);
  }

  /** New pods are ready before old ones stop. */
  private void roll(Deployment deployment) throws Exception {
    PodTemplateSpec template = deployment.getSpec().getTemplate();
    int replicas = deployment.getSpec().getReplicas();
    List<Running> all = running(key(deployment));
    long same = all.stream().filter(one -> one.template.equals(template.toString())).count();
    if (same == replicas && all.size() == replicas) {
      return;
    }
    for (int i = 0; i < replicas; i++) {
      Running next = startUntilReady(key(deployment), template);
      services.add(next.pod);
      report(
          next.pod,
          new PodStatusBuilder(next.pod.getStatus())
              .addNewCondition()
              .withType("Ready")
              .withStatus("True")
              .endCondition()
              .build());
    }
    stop(key(deployment), replicas);
    reportReady(client, deployment);
  }

  /** A kubelet restarts a container that ends, for example because its first call timed out. */
  private Running startUntilReady(String key, PodTemplateSpec template) throws Exception {
    for (int starts = 0; starts < MAX_STARTS; starts++) {
      Running next = start(key, template, "");
      running(key).add(next);
      if (becomesReady(next)) {
        return next;
      }
      running(key).remove(next);
      client.resource(next.pod).withGracePeriod(0).delete();
    }
    throw new IOException("its container has ended %d times".formatted(MAX_STARTS));
  }

  /** Kills the pod of a Deployment. Its replacement starts with {@link #resume}. */
  void kill(String namespace, String name) {
    Deployment deployment =
        client.apps().deployments().inNamespace(namespace).withName(name).require();
    later(deployment, () -> stop(key(deployment), 0)).join();
  }

  void resume(String namespace, String name) {
    Deployment deployment =
        client.apps().deployments().inNamespace(namespace).withName(name).require();
    later(deployment, () -> roll(deployment)).join();
  }

  /** The address at which a pod reaches a Service. */
  String addressOf(String namespace, String service) {
    return services.hosts(namespace).stream()
        .filter(host -> host.startsWith(service + ":"))
        .findFirst()
        .orElseThrow()
        .substring(service.length() + 1);
  }

  /**
   * What stands for 127.0.0.1 in a Deployment's pod, since all pods share this machine's network.
   */
  String loopbackOf(String namespace, String deployment) {
    return loopback(running(namespace + "/" + deployment).getLast().pod.getStatus().getPodIP());
  }

  private static String loopback(String address) {
    return address.replaceFirst("^\\d+\\.\\d+", "127.0");
  }

  /** As the controller of Deployments does it when all pods are ready. */
  static void reportReady(KubernetesClient client, Deployment deployment) {
    int replicas = deployment.getSpec().getReplicas();
    client
        .resource(deployment)
        .editStatus(now -> {
          now.setStatus(
              new DeploymentStatusBuilder()
                  .withObservedGeneration(deployment.getMetadata().getGeneration())
                  .withReplicas(replicas)
                  .withUpdatedReplicas(replicas)
                  .withReadyReplicas(replicas)
                  .withAvailableReplicas(replicas)
                  .build());
          return now;
        });
  }

  static KubernetesClient client(TestCluster server) {
    Config config = Config.fromKubeconfig(server.administrator("kubelet"));
    config.setClientKeyAlgo("EC");
    config.setOnlyHttpWatches(true);
    return new KubernetesClientBuilder()
        .withHttpClientFactory(new JdkHttpClientFactory())
        .withConfig(config)
        .build();
  }

  private void eachNode(DaemonSet set) throws Exception {
    stop(key(set), 0);
    for (Node node : client.nodes().list().getItems()) {
      running(key(set))
          .add(start(key(set), set.getSpec().getTemplate(), node.getMetadata().getName()));
    }
    int count = running(key(set)).size();
    client
        .resource(set)
        .editStatus(now -> {
          now.setStatus(
              new DaemonSetStatusBuilder()
                  .withObservedGeneration(set.getMetadata().getGeneration())
                  .withDesiredNumberScheduled(count)
                  .withCurrentNumberScheduled(count)
                  .withNumberMisscheduled(0)
                  .withNumberReady(count)
                  .withNumberAvailable(count)
                  .build());
          return now;
        });
  }

  /** Stops the oldest pods until this number is left. */
  private void stop(String key, int left) {
    List<Running> all = running(key);
    List<Running> gone = new ArrayList<>(all.subList(0, all.size() - left));
    gone.forEach(one -> services.remove(one.pod));
    gone.forEach(one -> one.process.destroy());
    for (Running one : gone) {
      awaitEnd(one.process);
      client.resource(one.pod).withGracePeriod(0).delete();
    }
    all.removeAll(gone);
  }

  private synchronized List<Running> running(String key) {
    return pods.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  private Running start(String key, PodTemplateSpec template, String node) throws Exception {
    int number = ADDRESSES.getAndIncrement();
    String namespace = key.substring(0, key.indexOf('/'));
    String name = key.substring(key.indexOf('/') + 1) + "-" + number;
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace(namespace)
            .withLabels(template.getMetadata().getLabels())
            .endMetadata()
            .withSpec(template.getSpec())
            .editSpec()
            .withNodeName(node.isEmpty() ? ownNode : node)
            .endSpec()
            .build();
    pod = client.resource(pod).create();
    Container container = pod.getSpec().getContainers().getFirst();
    String address = NETWORK + number;
    List<String> arguments =
        new ArrayList<>(List.of("--name=" + name, "--network=host", "--pid=host"));
    arguments.addAll(security(pod, container));
    arguments.addAll(files.mounts(pod));
    pull(pod, container.getImage());
    services.hosts(namespace).forEach(host -> arguments.add("--add-host=" + host));
    boolean hostNetwork = Boolean.TRUE.equals(pod.getSpec().getHostNetwork());
    for (String mount : node.isEmpty() ? List.<String>of() : devices.mounts(node, hostNetwork)) {
      arguments.add("--volume=" + mount + ":ro");
    }
    for (EnvVar variable : container.getEnv()) {
      arguments.add("--env=" + variable.getName() + "=" + value(variable, pod, address));
    }
    // These pods end before optimized code would pay off.
    arguments.add(
        "--env=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote");
    arguments.add("--env=KUBERNETES_SERVICE_HOST=127.0.0.1");
    arguments.add("--env=KUBERNETES_SERVICE_PORT=" + server.port());
    arguments.add("--env=SITE_RECOVERY_HTTP_HOST=" + address);
    if (!container.getCommand().isEmpty()) {
      arguments.add("--entrypoint=" + Serialization.asJson(container.getCommand()));
    }
    arguments.add(container.getImage());
    arguments.addAll(container.getArgs());
    pod =
        report(
            pod,
            new PodStatusBuilder()
                .withPhase("Running")
                .withPodIP(ChartServices.inStatus(address))
                .build());
    return new Running(
        pod, template.toString(), podman.start(arguments, dir.resolve(name + ".log")));
  }

  private void pull(Pod pod, String image) throws Exception {
    String problem = podman.pull(image);
    if (!problem.isEmpty()) {
      report(
          pod,
          new PodStatusBuilder()
              .withPhase("Pending")
              .addNewContainerStatus()
              .withName(pod.getSpec().getContainers().getFirst().getName())
              .withImage(image)
              .withImageID("")
              .withReady(false)
              .withRestartCount(0)
              .withNewState()
              .withNewWaiting(problem, "ImagePullBackOff")
              .endState()
              .endContainerStatus()
              .build());
      throw new IOException(problem);
    }
  }

  private Pod report(Pod pod, PodStatus status) {
    return client.resource(pod).editStatus(now -> new PodBuilder(now).withStatus(status).build());
  }

  private static List<String> security(Pod pod, Container container) {
    var all = pod.getSpec().getSecurityContext();
    var own = container.getSecurityContext();
    List<String> arguments = new ArrayList<>();
    arguments.add("--user=" + all.getRunAsUser() + ":" + all.getRunAsGroup());
    arguments.add("--read-only=" + own.getReadOnlyRootFilesystem());
    if (Boolean.TRUE.equals(own.getPrivileged())) {
      // The nodes are simulated, so no pod gets this machine's devices.
      arguments.add("--cap-drop=ALL");
      return arguments;
    }
    own.getCapabilities().getDrop().forEach(one -> arguments.add("--cap-drop=" + one));
    if (!own.getAllowPrivilegeEscalation()) {
      arguments.add("--security-opt=no-new-privileges");
    }
    return arguments;
  }

  private String value(EnvVar variable, Pod pod, String address) {
    if (variable.getName().equals("SITE_RECOVERY_HTTP_LOOPBACK_HOST")) {
      return loopback(address);
    }
    if (variable.getValueFrom() == null) {
      return Objects.requireNonNullElse(variable.getValue(), "");
    }
    SecretKeySelector key = variable.getValueFrom().getSecretKeyRef();
    if (key == null) {
      return switch (variable.getValueFrom().getFieldRef().getFieldPath()) {
        case "status.hostIP" -> "127.0.0.1";
        case "status.podIP" -> address;
        default -> pod.getSpec().getNodeName();
      };
    }
    return new String(
        Base64.getDecoder().decode(files.secret(pod, key.getName()).getData().get(key.getKey())),
        StandardCharsets.UTF_8);
  }

  private boolean becomesReady(Running one) {
    Container container = one.pod.getSpec().getContainers().getFirst();
    Probe readiness =
        container.getReadinessProbe() != null
            ? container.getReadinessProbe()
            : container.getStartupProbe();
    if (readiness == null) {
      return true;
    }
    await()
        .atMost(TIMEOUT)
        .until(() -> !one.process.isAlive() || services.probe(one.pod, readiness.getHttpGet()));
    return one.process.isAlive();
  }

  private static String key(HasMetadata object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  @Override
  public void close() {
    // A pod may still wait for a Secret.
    workers.values().forEach(ExecutorService::shutdownNow);
    workers.values().forEach(ExecutorService::close);
    List<Process> all = pods.values().stream().flatMap(List::stream).map(Running::process).toList();
    all.forEach(Process::destroy);
    all.forEach(ChartPods::awaitEnd);
    services.close();
    client.close();
  }

  private static void awaitEnd(Process process) {
    process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
