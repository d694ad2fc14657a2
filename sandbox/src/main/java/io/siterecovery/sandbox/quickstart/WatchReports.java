package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Collects the reports of several watches in one queue, for one reader. */
final class WatchReports {

  /**
   * @param nanoTime time of the report
   * @param object empty if the object is gone
   */
  record Observation(
      long nanoTime,
      Role site,
      ResourceKind kind,
      String namespace,
      String name,
      Optional<JsonNode> object) {

    String text(String pointer) {
      return object.map(tree -> tree.at(pointer).asText("")).orElse("");
    }
  }

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private final LinkedBlockingQueue<Observation> queue = new LinkedBlockingQueue<>();

  /** Reports every object of a kind in a namespace from now on. */
  AutoCloseable watch(SiteApi site, ResourceKind kind, String namespace) {
    return site.cluster().follow(kind, namespace, (String) null, new Reporter(site.role(), kind));
  }

  void add(Observation sighting) {
    queue.add(sighting);
  }

  /** The next report; empty if there is none before the deadline. */
  Optional<Observation> next(ProgressDeadline deadline) {
    try {
      do {
        Observation next = queue.poll(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        if (next != null) {
          deadline.progressed();
          return deadline.hasPassed() ? Optional.empty() : Optional.of(next);
        }
      } while (!deadline.hasPassed());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QuickstartFailure("interrupted", e);
    }
  }

  private final class Reporter implements Follower {

    private final Role site;
    private final ResourceKind kind;

    Reporter(Role site, ResourceKind kind) {
      this.site = site;
      this.kind = kind;
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      add(
          new Observation(
              System.nanoTime(),
              site,
              kind,
              object.getMetadata().getNamespace(),
              object.getMetadata().getName(),
              Optional.of(KubernetesJson.tree(object))));
    }

    @Override
    public void vanished(String namespace, String name) {
      add(new Observation(System.nanoTime(), site, kind, namespace, name, Optional.empty()));
    }

    @Override
    public void listed() {}

    @Override
    public void lost(KubernetesFailure failure) {}
  }
}
