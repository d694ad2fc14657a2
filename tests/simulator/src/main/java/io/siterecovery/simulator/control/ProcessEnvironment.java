package io.siterecovery.simulator.control;

import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.World;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The environment that all processes share.
 *
 * @param watchFaultRate how often a watch event is delayed or duplicated
 * @param topicFaultRate how often a record is delayed or duplicated
 * @param calls called for each call
 * @param published called for each published record
 */
public record ProcessEnvironment(
    World world,
    Network network,
    WriteInterceptor interference,
    Bugs bugs,
    DoubleSupplier watchFaultRate,
    DoubleSupplier topicFaultRate,
    Calls calls,
    Published published) {

  /** Watches and topics deliver everything at once, and nothing sees the calls and records. */
  public ProcessEnvironment(
      World world, Network network, WriteInterceptor interference, Bugs bugs) {
    this(world, network, interference, bugs, () -> 0, () -> 0, (_, _, _) -> {}, (_, _, _) -> {});
  }

  public ProcessEnvironment withFaults(DoubleSupplier watches, DoubleSupplier topics) {
    return new ProcessEnvironment(
        world, network, interference, bugs, watches, topics, calls, published);
  }

  public ProcessEnvironment seenBy(Calls counter, Published receiver) {
    return new ProcessEnvironment(
        world, network, interference, bugs, watchFaultRate, topicFaultRate, counter, receiver);
  }

  KubernetesApi client(Process process, Tenant tenant, String cluster) {
    return new ApiClient(
        process,
        cluster,
        world.at(cluster),
        Author.controlPlane(process.name(), tenant.name()),
        network,
        interference,
        calls,
        world);
  }

  /** Counts calls. */
  public interface Calls {
    /**
     * @param what a short description
     * @param written null for a read; a write may be refused, or change nothing
     */
    void made(Author by, String what, @Nullable ObjectKey written);
  }

  /** Receives published records. */
  public interface Published {
    void by(String deployment, String topic, String key);
  }
}
