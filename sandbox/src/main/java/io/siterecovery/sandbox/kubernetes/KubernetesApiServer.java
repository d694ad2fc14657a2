package io.siterecovery.sandbox.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.admission.AdmissionWebhook;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.sandbox.kubernetes.auth.User;
import io.siterecovery.sandbox.kubernetes.faults.Faults;
import io.siterecovery.sandbox.kubernetes.http.Listener;
import io.siterecovery.sandbox.kubernetes.http.OpenStreams;
import io.siterecovery.sandbox.kubernetes.http.RequestCounts;
import io.siterecovery.sandbox.kubernetes.http.WriteRequests;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.resources.Cluster;
import io.siterecovery.sandbox.kubernetes.store.Change;
import io.siterecovery.sandbox.kubernetes.store.History;
import io.siterecovery.sandbox.kubernetes.store.Origin;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An embedded Kubernetes API server on loopback, for development and tests; never part of the
 * product. Its objects are in memory and survive {@link #stop} and {@link #resume}. Calls block, so
 * they must not run on an event loop.
 */
public final class KubernetesApiServer implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 30;
  private static final String DEFINITIONS = "customresourcedefinitions.";

  /**
   * @param name of the cluster, and of the context in its kubeconfigs
   * @param dir a folder that this server may use
   * @param port 0 for any free one
   * @param rsa true for RSA certificates, as kubeadm makes them, false for EC, which takes less
   *     time
   */
  public record Options(String name, Path dir, int port, boolean rsa) {

    public Options(String name, Path dir, int port) {
      this(name, dir, port, false);
    }
  }

  /** One successful write. */
  public static final class HistoryEntry {
    private final History.Entry entry;

    private HistoryEntry(History.Entry entry) {
      this.entry = entry;
    }

    public long nanoTime() {
      return entry.nanoTime();
    }

    public Instant at() {
      return entry.at();
    }

    public long resourceVersion() {
      return entry.object().resourceVersion();
    }

    public String user() {
      return entry.origin().user();
    }

    /** One of create, update, patch and delete. A delete is recorded when the object is gone. */
    public String verb() {
      return entry.type() == Change.Type.DELETED ? "delete" : entry.origin().verb();
    }

    /** {@code plural.group}, or the plural alone in the core group. */
    public String resource() {
      return entry.resource();
    }

    public String namespace() {
      return entry.object().namespace();
    }

    public String name() {
      return entry.object().name();
    }

    /** The object as it was written, parsed again on each call. */
    public JsonNode object() {
      return entry.object().copy();
    }
  }

  /**
   * An object as it is stored.
   *
   * @param resource {@code plural.group}, or the plural alone in the core group
   */
  public record StoredObject(String resource, String json) {}

  private final Vertx vertx;
  private final Options options;
  private final CertificateAuthority authority;
  private final CertificateAuthority.Credential credential;
  private final Cluster cluster = new Cluster();
  private final OpenStreams streams = new OpenStreams();
  private final WriteRequests writes = new WriteRequests();
  private final RequestCounts counts = new RequestCounts();
  private final Faults faults =
      new Faults(streams::drop, streams::release, cluster.reader()::freeze);

  private int port;
  private @Nullable String deployment;

  private KubernetesApiServer(Vertx vertx, Options options) {
    this.vertx = vertx;
    this.options = options;
    port = options.port();
    authority = new CertificateAuthority(options.name(), options.rsa());
    credential = authority.server();
  }

  /** Starts a server. Returns when it serves requests. */
  public static KubernetesApiServer start(Vertx vertx, Options options) {
    KubernetesApiServer server = new KubernetesApiServer(vertx, options);
    server.resume();
    return server;
  }

  public String name() {
    return options.name();
  }

  public synchronized int port() {
    return port;
  }

  /**
   * A kubeconfig with a client certificate of its own.
   *
   * @param user common name; "admin" with the group "system:masters" is the human
   */
  public String kubeconfig(String user, String... groups) {
    return authority.kubeconfig(name(), port(), new User(user, List.of(groups)));
  }

  /**
   * Passes requests below a path to a service, as a real API server does for its proxy and for
   * aggregated APIs.
   */
  public void serve(String path, ProxiedService service) {
    cluster.serve(List.of(path.split("/")), service);
  }

  /** Lets {@code pods/portforward} of this pod reach a port on loopback. */
  public void forward(String namespace, String pod, int port) {
    cluster.forwarded().add(new Cluster.PodPort(namespace, pod, port));
  }

  /** Lets kubelets serve the logs of pods. */
  public void serveLogs(PodLogs kubelets) {
    cluster.serveLogs(kubelets);
  }

  /** Lets a webhook review all creates and updates, in place of the previous one. */
  public void admitBy(AdmissionWebhook webhook) {
    cluster.admitBy(webhook);
  }

  public String kubeSystemUid() {
    Stored namespace = cluster.namespace("kube-system");
    if (namespace == null) {
      throw new IllegalStateException("somebody deleted kube-system");
    }
    return namespace.uid();
  }

  /**
   * The stored objects of one kind, as JSON.
   *
   * @param resource {@code plural.group}, or the plural alone in the core group
   */
  public List<String> objects(String resource) {
    return cluster.store().snapshot().entrySet().stream()
        .filter(table -> table.getKey().resource().equals(resource))
        .flatMap(table -> table.getValue().objects().stream())
        .map(stored -> new String(stored.utf8(), StandardCharsets.UTF_8))
        .toList();
  }

  /** All stored objects, definitions of resources first. */
  public List<StoredObject> objects() {
    List<StoredObject> all = new ArrayList<>();
    cluster
        .store()
        .snapshot()
        .forEach((table, listing) ->
            listing
                .objects()
                .forEach(stored ->
                    all.add(
                        new StoredObject(
                            table.resource(), new String(stored.utf8(), StandardCharsets.UTF_8)))));
    all.sort(Comparator.comparing(stored -> !stored.resource().startsWith(DEFINITIONS)));
    return all;
  }

  /**
   * Stores an object from another server with its uid and status. It is not checked or completed.
   * An existing object of the same name stays.
   */
  public void put(StoredObject object) {
    List<String> selectable =
        cluster.catalog().all().stream()
            .filter(resource -> resource.table().equals(object.resource()))
            .findFirst()
            .map(ApiResource::selectableFields)
            .orElse(List.of());
    cluster
        .store()
        .create(
            cluster.store().table(object.resource(), selectable),
            Json.reread(object.json().getBytes(StandardCharsets.UTF_8)),
            new Origin("copy", "create"));
  }

  /** Closes the listener and every connection, as if the server had died. */
  public synchronized void stop() {
    String running = deployment;
    if (running != null) {
      deployment = null;
      await(vertx.undeploy(running));
      cluster.dropCaches();
    }
  }

  public synchronized boolean isServing() {
    return deployment != null;
  }

  /** Serves again, on the same port and with the same objects. */
  public synchronized void resume() {
    if (deployment == null) {
      Listener listener =
          new Listener(
              cluster,
              credential,
              authority.certificatePem(),
              faults,
              streams,
              writes,
              counts,
              port);
      deployment = await(vertx.deployVerticle(listener));
      port = listener.actualPort();
    }
  }

  /** The last successful writes, oldest first: as many as {@link History} holds. */
  public List<HistoryEntry> history() {
    return cluster.store().history().entries().stream().map(HistoryEntry::new).toList();
  }

  /** The last write requests of all users, including those without an effect. */
  public WriteRequests writeRequests() {
    return writes;
  }

  public RequestCounts requestCounts() {
    return counts;
  }

  /**
   * Requests that were refused because of a missing permission, in the words of the responses, each
   * once.
   */
  public Set<String> refusals() {
    return Set.copyOf(cluster.refusals());
  }

  /** Faults that tests inject. */
  public Faults faults() {
    return faults;
  }

  /** The resourceVersion of the last write. */
  public long resourceVersion() {
    return cluster.store().revision();
  }

  /** Watches that are open now. */
  public int openWatches() {
    return cluster.store().watchCount();
  }

  /** Discards past changes. A watch from an old resourceVersion then gets 410 Gone. */
  public void expireWatchHistory() {
    cluster.store().forgetChanges();
  }

  @Override
  public void close() {
    stop();
  }

  private static <T> T await(Future<T> future) {
    try {
      return future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IllegalStateException("the embedded API server did not answer in time", e);
    }
  }
}
