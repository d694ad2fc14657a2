package io.siterecovery.platform.kubernetes.watch;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.kubernetes.http.ApiCalls;
import io.siterecovery.platform.kubernetes.http.ApiPath;
import io.siterecovery.platform.kubernetes.http.WatchSource;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The running watches of one client. While the cluster does not answer, one of them probes it, and
 * the others wait for the result.
 */
public final class Reflectors {

    /** Receives each object that a watch reports. */
    public interface Listener {
        void received(ResourceKind kind, GenericKubernetesResource object, byte[] event);
    }

    /** Shared by all clients of the process, like its processors and its memory. */
    private static final RelistLimiter RELISTS =
            new RelistLimiter(
                    3 * Runtime.getRuntime().availableProcessors(), Duration.ofSeconds(10));

    private final String cluster;
    private final ApiCalls calls;
    private final Executor executor;
    private final Listener objects;
    private final Set<Reflector> running = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Reflector> prober = new AtomicReference<>();

    public Reflectors(String cluster, ApiCalls calls, Executor executor, Listener objects) {
        this.cluster = cluster;
        this.calls = calls;
        this.executor = executor;
        this.objects = objects;
    }

    public Reflector start(
            ApiPath path,
            WatchSource source,
            ResourceKind kind,
            Context context,
            Keeper keeper,
            String from) {
        Reflector reflector = new Reflector(this, path, source, kind, context, keeper, from);
        running.add(reflector);
        executor.execute(reflector);
        return reflector;
    }

    /** Starts all pending retries now, because the API server answers again. */
    public void reconnectNow() {
        running.forEach(Reflector::reconnectNow);
    }

    /** Ends all streams, because the connection was replaced. They start again on the new one. */
    public void breakStreams() {
        running.forEach(Reflector::breakStream);
    }

    public void close() {
        running.forEach(Reflector::close);
    }

    String cluster() {
        return cluster;
    }

    ApiCalls calls() {
        return calls;
    }

    Executor executor() {
        return executor;
    }

    Listener objects() {
        return objects;
    }

    /** Lets a watch list again when it is the turn of this client. */
    void inTurn(Reflector reflector) {
        RELISTS.submit(this, reflector, executor);
    }

    /** Whether this watch is the one that probes the cluster. */
    boolean probes(Reflector reflector) {
        Reflector other = prober.compareAndExchange(null, reflector);
        return other == null || other == reflector;
    }

    /** The cluster has answered, or the probing watch has ended. The others continue. */
    void answered(Reflector reflector) {
        if (prober.compareAndSet(reflector, null)) {
            reconnectNow();
        }
    }

    void closed(Reflector reflector) {
        running.remove(reflector);
    }
}
