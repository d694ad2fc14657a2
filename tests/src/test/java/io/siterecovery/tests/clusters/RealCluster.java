package io.siterecovery.tests.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority.Credential;
import io.siterecovery.sandbox.kubernetes.auth.User;
import io.siterecovery.tests.conformance.Access;
import io.siterecovery.tests.conformance.RawApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Assumptions;

/**
 * etcd, kube-apiserver and kube-controller-manager as processes. The controllers of nodes, pods and
 * attachments do not run: the sandbox's players do their work.
 */
public final class RealCluster implements TestCluster {

  /** {@code -Dkubernetes.version=1.29.4} tries another one that conda-forge has. */
  private static final String KUBERNETES = System.getProperty("kubernetes.version", "1.34.3");

  private static final String ETCD = "3.4.16";
  private static final String SNAPSHOT = "snapshot.db";
  private static final int WRITES_UNTIL_STOP = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String CONTROLLERS =
      "namespace,garbagecollector,serviceaccount,serviceaccount-token,root-ca-cert-publisher,"
          + "clusterrole-aggregation,resourcequota,persistentvolume-binder,"
          + "pvc-protection,pv-protection";

  private final Path programs;
  private final String name;
  private final Path dir;
  private final CertificateAuthority authority;
  private final AuditLog audit;
  private final int port = freePort();
  private final Etcd etcd = Etcd.on(freePort(), freePort());
  private final List<Process> processes = new ArrayList<>();
  private String data = "etcd";
  private long leastRevision;

  private RealCluster(Path programs, String name, Path dir) throws IOException {
    this.programs = programs;
    this.name = name;
    this.dir = Files.createDirectories(dir);
    authority = new CertificateAuthority(name, false);
    audit = new AuditLog(dir.resolve("audit.log"));
    Credential server = authority.server();
    Files.writeString(dir.resolve("ca.crt"), authority.certificatePem());
    Files.writeString(dir.resolve("server.crt"), server.certificatePem());
    Files.writeString(dir.resolve("server.key"), server.keyPem());
    Files.writeString(dir.resolve("audit.yaml"), AuditLog.POLICY);
    // The API server reaches pods through a proxy, as on managed clusters.
    Files.writeString(
        dir.resolve("egress.yaml"),
        """
        apiVersion: apiserver.k8s.io/v1beta1
        kind: EgressSelectorConfiguration
        egressSelections:
          - name: cluster
            connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: "%s"}}}
        """
            .formatted(podNetwork()));
    Files.writeString(dir.resolve("controllers.kubeconfig"), administrator("controllers"));
  }

  /** Installs Kubernetes' programs. Prints the reason if that is not possible. */
  public static boolean isAvailable() throws IOException, InterruptedException {
    return programs().isPresent();
  }

  /** Skips the test where Kubernetes' programs cannot be installed. */
  public static RealCluster start(String name, Path dir) throws IOException, InterruptedException {
    Optional<Path> programs = programs();
    Assumptions.assumeTrue(programs.isPresent(), "Kubernetes cannot be installed");
    RealCluster cluster = new RealCluster(programs.orElseThrow(), name, dir);
    cluster.resume();
    return cluster;
  }

  private static Optional<Path> programs() throws IOException, InterruptedException {
    try {
      return Optional.of(CondaPackages.install("kubernetes-server=" + KUBERNETES, "etcd=" + ETCD));
    } catch (CondaPackages.Unavailable e) {
      System.err.println("SKIPPED: nothing is tested on a real Kubernetes: " + e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public String administrator(String user) {
    return authority.kubeconfig(name, port, new User(user, List.of("system:masters")));
  }

  @Override
  public int port() {
    return port;
  }

  /** The socket at which the API server asks for connections to pods, with HTTP's CONNECT. */
  public Path podNetwork() {
    return dir.toAbsolutePath().resolve("pods.sock");
  }

  @Override
  public Set<String> refusals() {
    return audit.refusals();
  }

  @Override
  public long writesOf(String user) {
    return audit.writesOf(user);
  }

  private void resume() {
    boolean serves = false;
    try {
      startEtcd();
      startApiServer();
      awaitAnswer("/readyz");
      startControllers();
      awaitAnswer("/api/v1/namespaces/default/serviceaccounts/default");
      serves = true;
    } finally {
      if (!serves) {
        stop();
      }
    }
  }

  private void startEtcd() {
    processes.add(launch("etcd", etcd.serve(data)));
    starting("etcd")
        .until(() -> {
          long revision;
          do {
            revision = etcd.nextRevision();
          } while (revision < leastRevision);
          return true;
        });
  }

  private void startApiServer() {
    processes.add(
        launch(
            "kube-apiserver",
            "--etcd-servers=" + etcd.clients(),
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--secure-port=" + port,
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--tls-cert-file=server.crt",
            "--tls-private-key-file=server.key",
            "--client-ca-file=ca.crt",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=server.crt",
            "--service-account-signing-key-file=server.key",
            "--authorization-mode=Node,RBAC",
            "--allow-privileged",
            "--egress-selector-config-file=egress.yaml",
            // OpenShift has this plugin; it asks for rights to the owners of objects.
            "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
            // Only the controller of nodes would remove this plugin's taint.
            "--disable-admission-plugins=TaintNodesByCondition",
            "--audit-policy-file=audit.yaml",
            "--audit-log-path=" + audit.file()));
  }

  private void startControllers() {
    processes.add(
        launch(
            "kube-controller-manager",
            "--kubeconfig=controllers.kubeconfig",
            "--controllers=" + CONTROLLERS,
            "--secure-port=0",
            "--leader-elect=false",
            "--root-ca-file=ca.crt",
            "--service-account-private-key-file=server.key"));
  }

  private void awaitAnswer(String path) {
    try (RawApi api = new Access(administrator("controllers")).own(HttpClient.Version.HTTP_1_1)) {
      starting(path).until(() -> api.get(path).code() == 200);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private ConditionFactory starting(String what) {
    return await(name + " " + what)
        .atMost(TIMEOUT)
        .failFast(
            "a program has ended, see its log in " + dir,
            () -> !processes.stream().allMatch(Process::isAlive))
        .ignoreExceptionsInstanceOf(IOException.class);
  }

  /** Saves a snapshot of etcd. */
  public void snapshot() {
    etcdctl(etcd.save(SNAPSHOT));
  }

  /** Starts again from the last snapshot. New writes repeat the resourceVersions of lost ones. */
  public void restore() {
    stop();
    data += "-restored";
    etcdctl(etcd.restore(SNAPSHOT, data));
    resume();
  }

  /**
   * Restores as with {@code --bump-revision}, which this etcd does not have yet: new writes get
   * higher resourceVersions than the lost ones.
   */
  public void restoreWithBump() throws IOException, InterruptedException {
    leastRevision = etcd.nextRevision() + WRITES_UNTIL_STOP;
    restore();
  }

  private void etcdctl(List<String> arguments) {
    Process etcdctl = launch("etcdctl", arguments);
    await().atMost(TIMEOUT).until(() -> !etcdctl.isAlive());
    assertThat(etcdctl.exitValue()).as("see %s", dir.resolve("etcdctl.log")).isZero();
  }

  private void stop() {
    processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    processes.clear();
  }

  @Override
  public void close() {
    stop();
  }

  private Process launch(String program, String... arguments) {
    return launch(program, List.of(arguments));
  }

  private Process launch(String program, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(programs.resolve(program).toString()));
    command.addAll(arguments);
    try {
      return new ProcessBuilder(command)
          .directory(dir.toFile())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve(program + ".log").toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
