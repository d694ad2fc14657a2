package io.siterecovery.tests.install;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EndpointSubsetBuilder;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.sandbox.kubernetes.http.ForwardedPort;
import io.siterecovery.sandbox.kubernetes.http.LogStream;
import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The network of a cluster's pods: Services with their names, endpoints and load balancers.
 *
 * <p>Everything listens on loopback. The API server refuses such endpoints, so a pod at 127.x.y.z
 * is 10.x.y.z in its status.
 */
final class ChartServices implements AutoCloseable {

  private static final int KUBELET_PORT = 10250;

  private final Vertx vertx = Vertx.vertx();
  private final NetClient connections = vertx.createNetClient();
  private final HttpClient probes =
      vertx.createHttpClient(
          new HttpClientOptions().setTrustAll(true).setVerifyHost(false).setKeepAlive(false));
  private final KubernetesClient client;
  private final Supplier<String> newAddress;
  private final List<Pod> ready = new CopyOnWriteArrayList<>();

  /** By UID, so a Service that is created again gets another address. */
  private final Map<String, String> addresses = new ConcurrentHashMap<>();

  /** Stands for the kubelet's port on all nodes that name no other. */
  private volatile int logPort;

  ChartServices(TestCluster server, KubernetesClient client, Supplier<String> newAddress) {
    this.client = client;
    this.newAddress = newAddress;
    if (server instanceof RealCluster real) {
      vertx
          .createHttpServer()
          .requestHandler(request -> {
            String[] target = request.uri().split(":", 2);
            int port = Integer.parseInt(target[1]);
            Future<NetSocket> pod =
                port == KUBELET_PORT
                    ? connections.connect(logPort, "127.0.0.1")
                    : connections.connect(port, onLoopback(target[0]));
            pod.compose(_ -> request.toNetSocket())
                .onSuccess(socket -> relay(socket, pod.result()))
                .onFailure(_ -> request.connection().close());
          })
          .listen(SocketAddress.domainSocketAddress(real.podNetwork().toString()))
          .await();
    }
  }

  /** Lets the kubelets of the simulated nodes serve these logs. */
  void serveLogs(PodLogs logs) {
    logPort =
        kubelet(
                "nodes",
                request -> {
                  String[] path = String.valueOf(request.path()).split("/", -1);
                  try {
                    new LogStream(vertx, logs.of(path[2], path[3], path[4]), request.response())
                        .open();
                  } catch (ApiError e) {
                    request.response().setStatusCode(400).end(String.valueOf(e.getMessage()));
                  }
                })
            .actualPort();
  }

  private HttpServer kubelet(String node, Handler<HttpServerRequest> handler) {
    var certificate = new CertificateAuthority(node, false).server();
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertValue(Buffer.buffer(certificate.certificatePem()))
                    .setKeyValue(Buffer.buffer(certificate.keyPem())))
            .addWebSocketSubProtocol(ForwardedPort.SUBPROTOCOL);
    return vertx.createHttpServer(options).requestHandler(handler).listen(0, "127.0.0.1").await();
  }

  /** Registers a node whose kubelet forwards the ports of pods, and does nothing else. */
  void addKubelet(String node) {
    HttpServer kubelet = kubelet(node, this::forwardPort);
    client
        .resource(
            new NodeBuilder()
                .withNewMetadata()
                .withName(node)
                .endMetadata()
                .withNewStatus()
                .addNewAddress("127.0.0.1", "InternalIP")
                .withNewDaemonEndpoints()
                .withNewKubeletEndpoint(kubelet.actualPort())
                .endDaemonEndpoints()
                .endStatus()
                .build())
        .create();
  }

  private void forwardPort(HttpServerRequest request) {
    ready.stream()
        .filter(pod ->
            "/portForward/%s/%s"
                .formatted(pod.getMetadata().getNamespace(), pod.getMetadata().getName())
                .equals(request.path()))
        .findFirst()
        .ifPresentOrElse(
            pod ->
                ForwardedPort.open(
                    vertx,
                    request,
                    onLoopback(pod.getStatus().getPodIP()),
                    Integer.parseInt(request.getParam("port"))),
            () -> request.response().setStatusCode(404).end());
  }

  static String inStatus(String address) {
    return address.replaceFirst("^127", "10");
  }

  static String onLoopback(String address) {
    return address.replaceFirst("^\\d+", "127");
  }

  /** The names that a pod of this namespace resolves, each as {@code name:address}. */
  synchronized List<String> hosts(String namespace) {
    return services(namespace)
        .flatMap(service -> {
          String name = service.getMetadata().getName();
          String address =
              addresses.computeIfAbsent(service.getMetadata().getUid(), _ -> open(service));
          return Stream.of(name, name + "." + namespace + ".svc").map(host -> host + ":" + address);
        })
        .toList();
  }

  synchronized void add(Pod pod) {
    ready.add(pod);
    services(pod.getMetadata().getNamespace())
        .filter(service -> selects(service, pod))
        .forEach(service -> writeEndpoints(service, pod));
  }

  void remove(Pod pod) {
    ready.remove(pod);
  }

  private Stream<Service> services(String namespace) {
    return client.services().inNamespace(namespace).list().getItems().stream();
  }

  private String open(Service service) {
    String address = newAddress.get();
    for (ServicePort port : service.getSpec().getPorts()) {
      vertx
          .createNetServer()
          .connectHandler(socket -> forward(socket, service, port))
          .listen(port.getPort(), address)
          .await();
    }
    if ("LoadBalancer".equals(service.getSpec().getType())) {
      client
          .resource(service)
          .editStatus(now ->
              new ServiceBuilder(now)
                  .withNewStatus()
                  .withNewLoadBalancer()
                  .addNewIngress()
                  .withIp(address)
                  .endIngress()
                  .endLoadBalancer()
                  .endStatus()
                  .build());
    }
    return address;
  }

  private void forward(NetSocket socket, Service service, ServicePort port) {
    Optional<Pod> pod =
        ready.stream().filter(one -> selects(service, one)).reduce((_, newer) -> newer);
    if (pod.isEmpty()) {
      socket.close();
      return;
    }
    socket.pause();
    connections
        .connect(target(pod.get(), port), onLoopback(pod.get().getStatus().getPodIP()))
        .onSuccess(other -> relay(socket, other))
        .onFailure(_ -> socket.close());
  }

  private static void relay(NetSocket one, NetSocket other) {
    for (List<NetSocket> way : List.of(List.of(one, other), List.of(other, one))) {
      way.getFirst().pipeTo(way.getLast()).onFailure(_ -> way.forEach(NetSocket::close));
    }
  }

  private void writeEndpoints(Service service, Pod pod) {
    EndpointSubsetBuilder subset =
        new EndpointSubsetBuilder()
            .addNewAddress()
            .withIp(pod.getStatus().getPodIP())
            .withNewTargetRef()
            .withKind("Pod")
            .withNamespace(pod.getMetadata().getNamespace())
            .withName(pod.getMetadata().getName())
            .endTargetRef()
            .endAddress();
    for (ServicePort port : service.getSpec().getPorts()) {
      subset.addNewPort().withName(port.getName()).withPort(target(pod, port)).endPort();
    }
    client
        .resource(
            new EndpointsBuilder()
                .withNewMetadata()
                .withNamespace(service.getMetadata().getNamespace())
                .withName(service.getMetadata().getName())
                .endMetadata()
                .withSubsets(subset.build())
                .build())
        .createOr(NonDeletingOperation::update);
  }

  private static boolean selects(Service service, Pod pod) {
    return pod.getMetadata()
        .getLabels()
        .entrySet()
        .containsAll(service.getSpec().getSelector().entrySet());
  }

  private static int target(Pod pod, ServicePort port) {
    return pod.getSpec().getContainers().getFirst().getPorts().stream()
        .filter(one -> one.getName().equals(port.getTargetPort().getStrVal()))
        .map(ContainerPort::getContainerPort)
        .findFirst()
        .orElseThrow();
  }

  /** Whether a probe succeeds. Like a kubelet, it verifies no certificate. */
  boolean probe(Pod pod, HTTPGetAction probe) {
    return probes
        .request(
            new RequestOptions()
                .setHost(onLoopback(pod.getStatus().getPodIP()))
                .setPort(8080)
                .setSsl("HTTPS".equals(probe.getScheme()))
                .setURI(probe.getPath()))
        .compose(request -> request.send())
        .map(response -> response.statusCode() == 200)
        .otherwise(false)
        .await();
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
