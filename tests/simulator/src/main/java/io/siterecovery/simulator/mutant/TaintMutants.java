package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredDecisions.decision;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect.RemoveTaints;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Bugs in the search for other groups on a node, and in the removal of its taints. */
public final class TaintMutants {

  /** All groups of a deployment of the model are in one namespace. */
  private static final Map<String, String> NAMESPACES = Map.of("prod", "shop", "test", "lab");

  public static List<Mutant> all() {
    return List.of(
        Mutant.acting(
            "taints-without-looking",
            "taints are removed without checking for other groups on the nodes",
            p -> altered(p, (kind, found) -> List.of(), false)),
        Mutant.acting(
            "same-namespace-check",
            "only the group's own namespace is checked for other groups",
            p -> altered(p, (kind, found) -> near(p.tenant().name(), found), false)),
        Mutant.acting(
            "force-skips-other-deployments",
            "groups of other deployments are treated as the deployment's own",
            p ->
                altered(
                    p,
                    (kind, found) ->
                        found.stream().map(o -> claimedBy(p.tenant().name(), o)).toList(),
                    false)),
        Mutant.acting(
            "foreign-taints-too",
            "all taints of a node are removed",
            p -> altered(p, (kind, found) -> found, true)),
        Mutant.stepping(
            "taints-unrecorded",
            "taints are removed before the removal is recorded",
            TaintMutants::unrecorded));
  }

  private static Ports altered(Ports p, Lists lists, boolean allTaints) {
    return AlteredApi.atSites(p, api -> new Listing(api, lists, allTaints));
  }

  private static List<GenericKubernetesResource> near(
      String deployment, List<GenericKubernetesResource> found) {
    String namespace = NAMESPACES.getOrDefault(deployment, "");
    return found.stream().filter(o -> o.getMetadata().getNamespace().equals(namespace)).toList();
  }

  private static GenericKubernetesResource claimedBy(
      String deployment, GenericKubernetesResource vm) {
    var annotations = vm.getMetadata().getAnnotations();
    if (annotations != null && annotations.containsKey(ApiGroups.CLAIM)) {
      FencingToken.parse(annotations.get(ApiGroups.CLAIM))
          .ifPresent(c ->
              annotations.put(
                  ApiGroups.CLAIM,
                  new FencingToken(deployment, c.group(), c.epoch(), c.term()).toString()));
    }
    return vm;
  }

  /** Changes the result of a list across all namespaces. */
  private interface Lists {
    List<GenericKubernetesResource> of(ResourceKind kind, List<GenericKubernetesResource> found);
  }

  private static Decision unrecorded(Step original, Active state, Observation observed) {
    Decision decision = original.decide(state, observed);
    if (!(decision.next() instanceof RemovingTaints after)) {
      return decision;
    }
    TaintRemovalRecord work = after.work();
    TaintRemovalRecord bare =
        new TaintRemovalRecord(work.until(), List.of(), work.despite(), work.waitsFor());
    return state.equals(new RemovingTaints(state.accepted(), bare))
        ? decision(
            state, new RemoveTaints(state.accepted().target(), observed.taints().blocking(), work))
        : decision(new RemovingTaints(state.accepted(), bare));
  }

  /** A site's API with altered cluster-wide lists and node patches. */
  private static final class Listing extends AlteredApi {

    private final Lists lists;
    private final boolean allTaints;

    Listing(KubernetesApi sound, Lists lists, boolean allTaints) {
      super(sound);
      this.lists = lists;
      this.allTaints = allTaints;
    }

    @Override
    public Future<List<GenericKubernetesResource>> list(
        ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector) {
      Future<List<GenericKubernetesResource>> found = super.list(kind, namespace, labelSelector);
      return namespace == null && kind.group().equals("kubevirt.io")
          ? found.map(all -> lists.of(kind, new ArrayList<>(all)))
          : found;
    }

    @Override
    public Future<GenericKubernetesResource> patch(
        ResourceKind kind, String namespace, String name, JsonPatch patch) {
      return allTaints && kind.equals(ResourceKind.NODE)
          ? super.patch(
              kind, namespace, name, JsonPatch.create().replace("/spec/taints", List.of()))
          : super.patch(kind, namespace, name, patch);
    }
  }

  private TaintMutants() {}
}
