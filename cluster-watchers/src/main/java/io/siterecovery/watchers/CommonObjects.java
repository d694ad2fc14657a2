package io.siterecovery.watchers;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.siterecovery.watchers.core.Projections;
import io.siterecovery.watchers.core.WatchedKind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster-scoped objects of one physical cluster once for all deployments of this
 * instance that use the same server address and certificate authority. The watch uses the client of
 * one deployment. Each deployment must be allowed to list a kind before it receives its objects.
 */
final class CommonObjects extends VerticleBase {

  private static final Duration PERMISSION_RETRY = Duration.ofSeconds(2);

  /**
   * How long to wait before trying another deployment's client, which may have the permission or
   * connectivity that this one lacks.
   */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(2);

  /** Receives the objects of one kind, on the context from which {@link #subscribe} was called. */
  interface Listener {

    /** The complete list. Any other object that the listener knows is gone. */
    void all(CommonFacts.Listing objects);

    void observed(String name, ClusterFact fact);

    void vanished(String name);

    /** The watch is interrupted. Known objects may be outdated until the next complete list. */
    void lost(KubernetesFailure failure);
  }

  private final Map<WatchedKind, Kind> kinds = new LinkedHashMap<>();

  @Override
  public Future<?> start() {
    return Future.succeededFuture();
  }

  /**
   * Passes the objects of a kind to a listener.
   *
   * @param client the deployment's own client, which proves that it may list the kind
   */
  Watch subscribe(WatchedKind kind, KubernetesCluster client, Listener listener) {
    Member member = new Member(kind, client, vertx.getOrCreateContext(), listener);
    member.checkPermission();
    return member;
  }

  private final class Member implements Watch {

    private final WatchedKind kind;
    private final KubernetesCluster client;
    private final Context memberContext;
    private final Listener listener;
    private KubernetesFailure.@Nullable Reason refused;
    private volatile boolean closed;

    Member(WatchedKind kind, KubernetesCluster client, Context memberContext, Listener listener) {
      this.kind = kind;
      this.client = client;
      this.memberContext = memberContext;
      this.listener = listener;
    }

    /**
     * Checks the deployment's permission. Runs on the deployment's context, like all calls of its
     * listener.
     */
    private void checkPermission() {
      client
          .tryToList(kind.resource())
          .onSuccess(
              allowed -> onOwnContext(() -> kinds.computeIfAbsent(kind, Kind::new).join(this)))
          .onFailure(this::refused);
    }

    private void refused(Throwable thrown) {
      if (closed) {
        return;
      }
      if (thrown instanceof KubernetesFailure failure && failure.reason() != refused) {
        refused = failure.reason();
        listener.lost(failure);
      }
      vertx.setTimer(
          PERMISSION_RETRY.toMillis(),
          fired -> {
            if (!closed) {
              checkPermission();
            }
          });
    }

    void send(Consumer<Listener> notification) {
      memberContext.runOnContext(now -> {
        if (!closed) {
          notification.accept(listener);
        }
      });
    }

    @Override
    public void close() {
      closed = true;
      onOwnContext(() -> kinds.computeIfAbsent(kind, Kind::new).leave(this));
    }
  }

  private void onOwnContext(Runnable work) {
    context.runOnContext(now -> work.run());
  }

  /** All objects of a kind. Used only on the context of this verticle. */
  private final class Kind implements Keeper {

    private final WatchedKind kind;

    private final CommonFacts facts = new CommonFacts();
    private final Set<Member> members = new LinkedHashSet<>();
    private @Nullable Member reader;
    private @Nullable Watch watch;
    private @Nullable KubernetesFailure failure;
    private boolean complete;

    Kind(WatchedKind kind) {
      this.kind = kind;
    }

    void join(Member member) {
      if (member.closed) {
        return;
      }
      members.add(member);
      KubernetesFailure cause = failure;
      if (reader == null) {
        read(member);
      } else if (complete) {
        CommonFacts.Listing all = facts.listing();
        member.send(listener -> listener.all(all));
      } else if (cause != null) {
        member.send(listener -> listener.lost(cause));
      }
    }

    void leave(Member member) {
      members.remove(member);
      if (member.equals(reader)) {
        readWithNextClient();
      }
      if (members.isEmpty()) {
        complete = false;
        facts.clear();
      }
    }

    /**
     * Reads with another client, from the resourceVersion that the previous one reached. Many
     * deployments may leave at the same time, and each would otherwise cause a new list.
     */
    private void read(@Nullable Member by) {
      String version = "";
      if (watch != null) {
        watch.close();
        version = complete ? watch.version() : "";
      }
      reader = by;
      watch =
          by == null ? null : by.client.follow(kind.resource(), null, Selector.ALL, this, version);
    }

    private void readWithNextClient() {
      List<Member> all = List.copyOf(members);
      read(all.isEmpty() ? null : all.get((all.indexOf(reader) + 1) % all.size()));
    }

    private void send(Consumer<Listener> notification) {
      members.forEach(member -> member.send(notification));
    }

    @Override
    public Set<ObjectName> kept() {
      return facts.names().stream()
          .map(name -> new ObjectName("", name))
          .collect(Collectors.toSet());
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      String name = object.getMetadata().getName();
      ClusterFact fact = Projections.project(kind, object);
      boolean changed = facts.put(name, fact);
      if (complete && changed) {
        send(listener -> listener.observed(name, fact));
      }
    }

    @Override
    public void vanished(String namespace, String name) {
      facts.remove(name);
      if (complete) {
        send(listener -> listener.vanished(name));
      }
    }

    @Override
    public void listed() {
      failure = null;
      if (!complete) {
        complete = true;
        CommonFacts.Listing all = facts.listing();
        send(listener -> listener.all(all));
      }
    }

    @Override
    public void lost(KubernetesFailure cause) {
      complete = false;
      if (failure == null || failure.reason() != cause.reason()) {
        send(listener -> listener.lost(cause));
      }
      failure = cause;
      Member by = reader;
      vertx.setTimer(
          CLIENT_TIMEOUT.toMillis(),
          fired -> {
            if (!complete && members.size() > 1 && by != null && by.equals(reader)) {
              readWithNextClient();
            }
          });
    }
  }
}
