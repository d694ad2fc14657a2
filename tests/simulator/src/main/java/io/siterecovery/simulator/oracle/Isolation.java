package io.siterecovery.simulator.oracle;

import io.siterecovery.common.ParameterCache;
import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.World;
import java.util.function.BiConsumer;

/**
 * TenantIsolation: the credential and the topics of a deployment never touch objects of another
 * deployment.
 */
public final class Isolation {

  private final World world;
  private final BiConsumer<String, String> found;

  Isolation(World world, BiConsumer<String, String> found) {
    this.world = world;
    this.found = found;
  }

  /** A read or a write. */
  public void called(Author author, ObjectKey key) {
    if (!author.ours()) {
      return;
    }
    String in = key.namespace();
    boolean own =
        key.kind().kind().equals("Namespace")
            ? !isForeign(author.deployment(), key.name())
            : in.isEmpty()
                ? !key.kind().kind().startsWith("ValidatingAdmission")
                    || key.name().endsWith("-" + author.deployment())
                    // All deployments share this policy, which holds nothing of any of them.
                    || key.name().equals(ParameterCache.NAME)
                : owns(author.deployment(), in);
    if (!own) {
      found.accept(
          "TenantIsolation", author.who() + " for " + author.deployment() + " touched " + key);
    }
  }

  /** A record that the control plane publishes for a deployment. */
  public void published(String deployment, String topic, String key) {
    boolean own = topic.startsWith("dr-" + deployment + ".");
    if (own && topic.endsWith(".clusters")) {
      FactKey fact = FactKey.parse(key);
      own = fact.namespace().isEmpty() || owns(deployment, fact.namespace());
      if (fact.kind().equals("PersistentVolume")) {
        own = ownsDisk(deployment, fact.name());
      }
    } else if (own && topic.endsWith(".drbd")) {
      String[] parts = key.split("/", 3);
      own = parts.length < 3 || ownsDisk(deployment, parts[2]);
    } else if (world.servers().anyMatch(s -> topic.equals(Topics.siteActions(s.siteId())))) {
      own = ownsDisk(deployment, key.substring(key.indexOf('/') + 1));
    }
    if (!own) {
      found.accept("TenantIsolation", deployment + " published " + key + " to " + topic);
    }
  }

  private boolean isForeign(String deployment, String namespace) {
    return world.layout().deployments().stream()
        .anyMatch(other -> !other.equals(deployment) && owns(other, namespace));
  }

  private boolean owns(String deployment, String namespace) {
    return namespace.equals("dr-" + deployment)
        || world.layout().groups().stream()
            .filter(g -> g.deployment().equals(deployment))
            .map(Group::namespace)
            .anyMatch(namespace::equals);
  }

  private boolean ownsDisk(String deployment, String resource) {
    return world.groupOf(resource).filter(g -> g.deployment().equals(deployment)).isPresent();
  }
}
