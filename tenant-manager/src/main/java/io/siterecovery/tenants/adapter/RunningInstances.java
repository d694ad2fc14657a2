package io.siterecovery.tenants.adapter;

import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Finds out whether an instance of the control plane can run a deployment. It asks for the members
 * of Kafka's consumer groups, which Kafka removes a few seconds after they died. Calls block.
 */
public final class RunningInstances implements AutoCloseable {

    /** How long an answer is valid. All streams share it. */
    private static final long FRESH_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long TIMEOUT_MS = 3_000;

    /** The result of the question. */
    public enum Answer {
        SOME,
        NONE,

        /** Kafka denies us the question. */
        UNKNOWN,

        /** Kafka does not answer. The data of a stream may be outdated. */
        SILENT
    }

    private record Seen(long at, Answer any) {}

    private final Admin admin;
    private final Map<String, Seen> groups = new ConcurrentHashMap<>();

    public RunningInstances(Configuration.Kafka connection) {
        this(Admin.create(Map.<String, Object>copyOf(KafkaSettings.admin(connection))));
    }

    /** Uses an existing client, which is closed by {@link #close}. */
    public RunningInstances(Admin admin) {
        this.admin = admin;
    }

    /**
     * Whether the group has a member.
     *
     * @param instances the consumer group of the instances that can run the deployment
     */
    public Answer any(String instances) {
        return groups.compute(
                        instances,
                        (group, before) ->
                                before != null && System.nanoTime() - before.at() < FRESH_NANOS
                                        ? before
                                        : new Seen(System.nanoTime(), ask(group)))
                .any();
    }

    private Answer ask(String group) {
        try {
            Map<String, ConsumerGroupDescription> found =
                    admin.describeConsumerGroups(List.of(group))
                            .all()
                            .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            return found.values().stream().allMatch(one -> one.members().isEmpty())
                    ? Answer.NONE
                    : Answer.SOME;
        } catch (TimeoutException silent) {
            return Answer.SILENT;
        } catch (ExecutionException e) {
            return switch (e.getCause()) {
                case GroupIdNotFoundException _ -> Answer.NONE;
                case org.apache.kafka.common.errors.TimeoutException _ -> Answer.SILENT;
                case null, default -> Answer.UNKNOWN;
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.UNKNOWN;
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }
}
