package io.siterecovery.pgctl.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.OutOfService;
import io.siterecovery.common.OutOfServiceCheck;
import io.siterecovery.common.OutOfServiceCheck.Reply;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The Node object of a machine that the user says is off. It is read and changed with the user's
 * own permissions.
 */
record DeadNode(Site site, String name) {

  /** Kubernetes marks a silent node as not ready after 50 seconds at most, by default. */
  private static final Duration GRACE = Duration.ofSeconds(75);

  private String path() {
    return ApiServer.path(ResourceKind.NODE, null, name);
  }

  Optional<JsonNode> read() {
    return site.api().find(path());
  }

  /**
   * @throws Failure if its kubelet keeps reporting, which contradicts any confirmation
   */
  void requireSilent(Terminal terminal) {
    if (read().filter(OutOfService::isReady).isEmpty()) {
      return;
    }
    try (ProgressPrinter printer =
        new ProgressPrinter(
            terminal, "waiting for Kubernetes to mark %s as not ready".formatted(name))) {
      if (new ObjectWatch(site.api(), ResourceKind.NODE, null, name)
          .until(node -> !OutOfService.isReady(node), printer::update, GRACE)
          .isEmpty()) {
        throw stillRunning();
      }
    }
  }

  Failure stillRunning() {
    return new Failure(
        Failure.Kind.REFUSED,
        "nothing was changed: %s is still running, because its kubelet reports it as ready. Repair its storage network and its node agent, or power it off"
            .formatted(name));
  }

  /** A Node that was deleted needs no taint, because its pods are deleted with it. */
  private boolean needsTaint() {
    return read().filter(node -> !OutOfService.isMarked(node)).isPresent();
  }

  /**
   * Why the taint could lose data.
   *
   * @param exempt see {@link OutOfServiceCheck#refusal}
   */
  Optional<String> refusal(Set<String> exempt) {
    return needsTaint() ? check().refusal(exempt) : Optional.empty();
  }

  /** The groups whose VMs could restart without all their writes. */
  OutOfServiceCheck.Survey survey() {
    return check().survey();
  }

  private OutOfServiceCheck check() {
    return new OutOfServiceCheck(name, site.name(), this::get, site.api().now());
  }

  private Reply get(String path) {
    try {
      return site.api().find(path).<Reply>map(Reply.Found::new).orElseGet(Reply.NotFound::new);
    } catch (Failure e) {
      return e.kind() == Failure.Kind.FORBIDDEN
          ? new Reply.Forbidden()
          : new Reply.Failed(e.sentence());
    }
  }

  void markOutOfService(Terminal terminal) {
    if (!needsTaint()) {
      return;
    }
    ObjectEdits.edit(
        site.api(),
        path(),
        node -> {
          if (OutOfService.isReady(node)) {
            throw stillRunning();
          }
          OutOfService.mark(node);
        },
        _ -> false);
    terminal.success("Marked %s as out of service".formatted(name));
  }

  /**
   * Asks the user to vouch for something by entering the names of nodes.
   *
   * @param flags what replaces the prompt in a script
   */
  static boolean isConfirmed(Terminal terminal, Question question, String flags) {
    if (terminal.ask(question)) {
      return true;
    }
    if (terminal.interactive()) {
      terminal.error("pgctl: cancelled; nothing was changed");
    } else {
      terminal.confirmationRequired(flags);
    }
    return false;
  }
}
