package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.ParameterCache;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.model.StartGuardPolicy;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the writes that a real cluster would: those that Site Recovery's admission policies
 * forbid, from one second after their installation, and those that violate the GroupOwnership
 * schema. Only the effect of the policies is modeled. The policies themselves are tested on the
 * sandbox and on a real API server.
 */
public final class Admission {

  private static final long TAKES_EFFECT = EventQueue.SECOND;
  private static final String FENCE = "site-recovery-fence-";
  private static final String GUARD = "site-recovery-fence-guard-";

  private static final String START_GUARD = StartGuardPolicy.name("");

  private final ApiServer server;
  private final EventQueue events;
  private final boolean served;
  private boolean onlyTargetNode;
  private boolean ignoresDualPrimaries;

  Admission(ApiServer server, EventQueue events, boolean served) {
    this.server = server;
    this.events = events;
    this.served = served;
  }

  /** Whether this cluster has admission policies at all. */
  public boolean served() {
    return served;
  }

  /**
   * Whether the fence is in force: the API server refuses to start the listed VMs, and only the
   * control plane may write the fence.
   */
  public boolean inForce(String namespace) {
    return policy(FENCE, namespace).isPresent() && policy(GUARD, namespace).isPresent();
  }

  /**
   * @param before null: created
   * @param now null: deleted
   * @throws KubernetesFailure if it is refused
   */
  void check(Author author, ObjectKey key, @Nullable JsonNode before, @Nullable JsonNode now) {
    ResourceKind kind = key.kind();
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE) && now != null) {
      boolean unchanged = before != null && before.path("spec").equals(now.path("spec"));
      List<String> claims = now.at("/spec/template/spec/volumes").findValuesAsText("claimName");
      if (!unchanged
          && !halted(now)
          && (fenced(key.namespace(), key.name()) || deniesPod(key.namespace(), claims))) {
        throw refused("VM", key);
      }
    } else if (kind.equals(ResourceKind.VIRTUAL_MACHINE_INSTANCE)
        && before == null
        && now != null) {
      if (fenced(key.namespace(), key.name())
          || deniesPod(key.namespace(), now.at("/spec/volumes").findValuesAsText("claimName"))) {
        throw refused("VMI", key);
      }
    } else if (kind.equals(ResourceKind.POD) && before == null && now != null) {
      List<String> claims = now.at("/spec/volumes").findValuesAsText("claimName");
      if (deniesPod(key.namespace(), claims)
          || claims.stream().anyMatch(claim -> holdsClaim(key.namespace(), claim))) {
        throw refused("the PVC of pod", key);
      }
    } else if (kind.equals(ResourceKind.CONFIG_MAP) && key.name().equals(ApiGroups.FENCE)) {
      guard(author, key.namespace());
    } else if (kind.equals(ResourceKind.GROUP_OWNERSHIP) && before != null && now != null) {
      ownership(before.path("spec"), now.path("spec"));
    } else if (kind.equals(ResourceKind.GROUP_OWNERSHIP)
        && before != null
        && !before.at("/spec/holder").has("unclaimed")
        && !author.equals(Author.RESTORE)) {
      throw new KubernetesFailure(Reason.FORBIDDEN, 403, "the GroupOwnership names a site");
    }
  }

  /** Denies the dry run with which the control plane tests the fence. */
  public void checkProbe(ObjectKey key, JsonNode probe) {
    if (key.name().equals(FencePolicy.PROBE)
        && probe
            .path("data")
            .propertyStream()
            .allMatch(entry -> fenced(key.namespace(), entry.getKey()))
        && policy(FENCE, key.namespace()).isPresent()) {
      throw refused("probe", key);
    }
  }

  /** Whether the fence denies the creation of a pod or a VMI with these PVCs. */
  public boolean deniesPod(String namespace, List<String> claims) {
    return claims.stream().anyMatch(claim -> fenced(namespace, FenceEntries.ofClaim(claim)));
  }

  /** The model's cache of parameters never stops, so it has the stored version. */
  void checkDryRun(Stored object) {
    if (object.key().kind().equals(ResourceKind.CONFIG_MAP)
        && server
            .get(ResourceKind.ADMISSION_POLICY, "", ParameterCache.NAME)
            .filter(this::bound)
            .isPresent()) {
      throw new KubernetesFailure(
          Reason.FORBIDDEN, 403, ParameterCache.denial(object.text("metadata", "resourceVersion")));
    }
  }

  /** Plants a bug: the start guard ignores the boots of all other nodes. */
  public void guardOnlyTargetNode() {
    onlyTargetNode = true;
  }

  /** Plants a bug: a guest boots although its disk is in use at the other site. */
  public void ignoreDualPrimaries() {
    ignoresDualPrimaries = true;
  }

  boolean hasStartGuardPolicy(String deployment) {
    return server
        .get(ResourceKind.ADMISSION_POLICY, "", START_GUARD + deployment)
        .filter(this::bound)
        .isPresent();
  }

  public Optional<StartGuard> startGuard(String deployment, String namespace) {
    return server
        .get(ResourceKind.NAMESPACE, "", namespace)
        .flatMap(stored -> StartGuard.of(deployment, stored.tree()));
  }

  /** Whether a start guard denies binding the VM's pod to the node, and booting its guest. */
  public boolean deniesStart(Machine vm, String target) {
    return guards(vm.namespace(), vm.name(), target);
  }

  /** Whether a start guard denies booting the guest of a pod that has started on the node. */
  boolean deniesBoot(Machine vm, String node) {
    List<String> dual =
        server.get(ResourceKind.NODE, "", node).stream()
            .flatMap(own -> Stream.of(own.annotation(ApiGroups.DRBD_DUAL_PRIMARY).split(",", -1)))
            .toList();
    return deniesStart(vm, node)
        || (!ignoresDualPrimaries
            && vm.claims().stream().anyMatch(pvc -> dual.contains(vm.namespace() + "/" + pvc))
            && inForceIn(vm.namespace()).findAny().isPresent());
  }

  /** Whether a start guard denies the creation of another pod with this PVC. */
  public boolean holdsClaim(String namespace, String claim) {
    return guards(namespace, FenceEntries.ofClaim(claim), "");
  }

  private Stream<StartGuard> inForceIn(String namespace) {
    return server
        .list(ResourceKind.ADMISSION_POLICY, "")
        .filter(policy -> policy.key().name().startsWith(START_GUARD))
        .filter(policy -> about(policy, namespace) && bound(policy))
        .map(policy -> policy.key().name().substring(START_GUARD.length()))
        .flatMap(deployment -> startGuard(deployment, namespace).stream());
  }

  private boolean guards(String namespace, String entry, String target) {
    return inForceIn(namespace)
        .filter(guard -> guard.covers(Set.of(entry)))
        .anyMatch(guard ->
            server
                .list(ResourceKind.NODE, "")
                .filter(n -> !onlyTargetNode || target.isEmpty() || n.key().name().equals(target))
                .anyMatch(node -> !isReleased(node, guard, entry)));
  }

  private static boolean isReleased(Stored node, StartGuard guard, String vm) {
    String boot = node.text("status", "nodeInfo", "bootID");
    return node.annotation(ApiGroups.DRBD_RELEASE).contains(boot)
        || (guard.boots().contains(boot) && !guard.holds(vm));
  }

  public static boolean halted(JsonNode vm) {
    JsonNode spec = vm.path("spec");
    return spec.has("running")
        ? !spec.get("running").asBoolean()
        : spec.path("runStrategy").asText().equals("Halted");
  }

  private boolean fenced(String namespace, String vm) {
    return policy(FENCE, namespace).isPresent()
        && server
            .get(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE)
            .filter(map -> map.at("data").has(vm))
            .isPresent();
  }

  private void guard(Author author, String namespace) {
    policy(GUARD, namespace)
        .filter(p -> !p.at("spec").toString().contains("'" + author.user() + "'"))
        .ifPresent(p -> {
          throw new KubernetesFailure(Reason.FORBIDDEN, 403, "only Site Recovery writes it");
        });
  }

  /** A policy of ours that is bound, in force, and about this namespace. */
  private Optional<Stored> policy(String prefix, String namespace) {
    return server
        .list(ResourceKind.ADMISSION_POLICY, "")
        .filter(p -> p.key().name().startsWith(prefix))
        .filter(p -> prefix.equals(GUARD) || !p.key().name().startsWith(GUARD))
        .filter(p -> about(p, namespace))
        .filter(this::bound)
        .findFirst();
  }

  private boolean bound(Stored policy) {
    return server
        .get(ResourceKind.ADMISSION_POLICY_BINDING, "", policy.key().name())
        .filter(b -> server.createdAt(b) + TAKES_EFFECT <= events.micros())
        .isPresent();
  }

  private static boolean about(Stored policy, String namespace) {
    JsonNode namespaces =
        policy
            .at("spec", "matchConstraints", "namespaceSelector", "matchExpressions")
            .path(0)
            .path("values");
    if (namespaces.isMissingNode()) {
      return true;
    }
    for (JsonNode each : namespaces) {
      if (each.asText().equals(namespace)) {
        return true;
      }
    }
    return false;
  }

  private static void ownership(JsonNode before, JsonNode now) {
    boolean moved = !before.path("holder").equals(now.path("holder"));
    long was = before.path("epoch").asLong();
    long is = now.path("epoch").asLong();
    boolean termBack =
        now.path("instance").path("term").asLong() < before.path("instance").path("term").asLong();
    if (is < was || (moved && is == was) || termBack) {
      throw new KubernetesFailure(Reason.INVALID, 422, "epoch and term must not decrease");
    }
  }

  private static KubernetesFailure refused(String what, ObjectKey key) {
    return new KubernetesFailure(
        Reason.FORBIDDEN,
        403,
        "%s %s/%s is fenced by Site Recovery".formatted(what, key.namespace(), key.name()));
  }
}
