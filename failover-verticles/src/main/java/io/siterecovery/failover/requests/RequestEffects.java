package io.siterecovery.failover.requests;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.RequestPolicy.Step;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.vertx.core.Future;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;

/** Creates the objects that are derived from a request, and mirrors their status back to it. */
public final class RequestEffects {

  private static final String FOLLOWED_GENERATION =
      "/metadata/annotations/" + JsonPatch.escape(RequestPolicy.FOLLOWS_GENERATION);

  private final Ports ports;
  private final TenantView view;

  public RequestEffects(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  public Future<?> execute(Step step) {
    return switch (step) {
      case Step.Nothing() -> Future.succeededFuture();
      case Step.Create(var at, var spec, var annotations) ->
          ResourceHandle.unlessExists(handle(at).create(spec, annotations));
      case Step.UpdateSpec(var at, var version, var spec, var generation) ->
          handle(at)
              .patch(
                  JsonPatch.create()
                      .testVersion(version)
                      .replace("/spec", spec)
                      .add(FOLLOWED_GENERATION, Long.toString(generation)));
      case Step.Mirror(var at, var version, var status) ->
          write(at, object -> object.writeStatus(version, status));
      case Step.Refuse(var at, var reason, var message) ->
          write(at, object -> object.overwriteStatus(refusal(at, reason, message)));
      case Step.AddFinalizer(var at, var observed) ->
          write(at, object -> object.addFinalizer(observed));
      case Step.RemoveFinalizer(var at, var observed) ->
          write(at, object -> object.removeFinalizer(observed));
      case Step.Cancel(var at, var version) -> setField(at, version, "cancel", true);
      case Step.Release(var at, var version) -> setField(at, version, "hold", false);
      case Step.Seal(var at, var uid) -> write(at, object -> object.seal(uid));
      case Step.Delete(var at, var uid, var reason) -> delete(at, uid, reason);
      case Step.DeleteTwin(var alias, var at, var uid) ->
          handle(alias)
              .read()
              .compose(found ->
                  found.isPresent()
                      ? Future.succeededFuture()
                      : delete(at, uid, DeletionReason.ALIAS_DELETED));
    };
  }

  private Future<Void> setField(ObjectRef at, String version, String field, boolean value) {
    JsonPatch patch = JsonPatch.create().testVersion(version).add("/spec/" + field, value);
    return write(at, object -> object.patch(patch));
  }

  private Future<Void> delete(ObjectRef at, String uid, DeletionReason reason) {
    return write(at, object -> object.delete(uid, reason).onSuccess(_ -> object.evict()));
  }

  private ObjectNode refusal(ObjectRef at, String reason, String message) {
    boolean failover = at.kind().kind().equals(ResourceKind.FAILOVER.kind());
    Condition condition =
        new Condition(
            failover ? "Succeeded" : "ValidationFailed",
            failover ? "False" : "True",
            reason,
            message,
            ports.clock().instant().truncatedTo(ChronoUnit.MILLIS),
            null);
    ObjectNode status = ResourceJson.mapper().createObjectNode();
    status.set("conditions", ResourceJson.mapper().valueToTree(List.of(condition)));
    boolean request = at.kind().kind().equals(ResourceKind.PROTECTION_REQUEST.kind());
    if (request) {
      return status.put("phase", "Failed").put("message", message);
    }
    status.put("state", "Failed");
    if (failover) {
      status.put("phase", "Failed").put("status", "Failed").put("message", message);
    }
    return status;
  }

  /** A user may delete either object at any time. The next reconcile handles that. */
  private Future<Void> write(ObjectRef at, Function<ResourceHandle, Future<?>> call) {
    ResourceHandle object = handle(at);
    return object.unlessGone(call.apply(object));
  }

  private ResourceHandle handle(ObjectRef at) {
    return new ResourceHandle(ports, view, at);
  }
}
