package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops and restarts the VMs that their owners have offered for suspension. The write that stops a
 * VM also notes the plan and the former run strategy on it, so any instance can undo it.
 */
final class Suspensions {

  private static final String HALTED = "Halted";

  /** The value that stands for {@code spec.running: true}. */
  private static final String RUNNING = "running";

  /** With the other strategies, the VM would not start again, or would repeat its work. */
  private static final Set<String> RESTORABLE = Set.of("Always", "RerunOnFailure", RUNNING);

  private final DeploymentServices services;
  private final KubernetesApi cluster;
  private final String mark;

  Suspensions(DeploymentServices services, Run run, ClusterId site) {
    this.services = services;
    this.cluster = services.ports().cluster(site.name());
    this.mark = services.tenant().name() + "/" + run.spec().plan() + "/";
  }

  /** The VMs of the namespaces that may be suspended. */
  Set<SiteObjectName> offered(List<String> namespaces) {
    return list(namespaces, ApiGroups.SUSPENDABLE + "=true")
        .filter(this::isOffered)
        .map(Suspensions::name)
        .collect(Collectors.toSet());
  }

  private boolean isOffered(JsonNode vm) {
    SiteObjectName name = name(vm);
    return vm.at("/metadata/labels").path(ApiGroups.SUSPENDABLE).asText().equals("true")
        && services.views().memberOf(name.namespace(), name.name()).isEmpty()
        && annotation(vm).isEmpty()
        && RESTORABLE.contains(strategy(vm));
  }

  /** Returns what could not be done. */
  List<String> suspend(List<String> vms) {
    List<String> problems = new ArrayList<>();
    read(vms)
        .forEach(vm -> {
          if (isOffered(vm)) {
            ObjectNode patch = patch(vm, mark + strategy(vm));
            setStrategy(patch, vm, HALTED);
            write(vm, patch, problems);
          } else if (!annotation(vm).startsWith(mark) && !strategy(vm).equals(HALTED)) {
            problems.add("VM %s may no longer be suspended".formatted(name(vm)));
          }
        });
    return problems;
  }

  List<String> resume(List<String> vms) {
    return resume(read(vms));
  }

  List<String> resumeAll(List<String> namespaces) {
    return resume(list(namespaces, null));
  }

  /** A VM whose owner has changed its run strategy, or has put it into a group, keeps its state. */
  private List<String> resume(Stream<JsonNode> vms) {
    List<String> problems = new ArrayList<>();
    vms.filter(vm -> annotation(vm).startsWith(mark))
        .forEach(vm -> {
          ObjectNode patch = patch(vm, null);
          String former = annotation(vm).substring(mark.length());
          if (strategy(vm).equals(HALTED)
              && RESTORABLE.contains(former)
              && services.views().memberOf(name(vm).namespace(), name(vm).name()).isEmpty()) {
            setStrategy(patch, vm, former);
          }
          write(vm, patch, problems);
        });
    return problems;
  }

  private static ObjectNode patch(JsonNode vm, @Nullable String annotation) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch
        .putObject("metadata")
        .put("resourceVersion", vm.at("/metadata/resourceVersion").asText())
        .putObject("annotations")
        .put(ApiGroups.SUSPENDED, annotation);
    return patch;
  }

  /** KubeVirt rejects a VM that has both fields. */
  private static void setStrategy(ObjectNode patch, JsonNode vm, String strategy) {
    if (vm.at("/spec/running").isBoolean()) {
      patch.putObject("spec").put("running", !strategy.equals(HALTED));
    } else {
      patch.putObject("spec").put("runStrategy", strategy.equals(RUNNING) ? "Always" : strategy);
    }
  }

  private void write(JsonNode vm, ObjectNode patch, List<String> problems) {
    SiteObjectName name = name(vm);
    if (!services.runtime().isActive()) {
      throw new KubernetesFailure(Reason.CONFLICT, 0, "another instance runs the deployment");
    }
    try {
      await(cluster.mergePatch(ResourceKind.VIRTUAL_MACHINE, name.namespace(), name.name(), patch));
    } catch (KubernetesFailure failure) {
      if (!RunEffects.isRefusal(failure)) {
        throw failure;
      }
      problems.add("VM %s cannot be changed: %s".formatted(name, failure.message()));
    }
  }

  private Stream<JsonNode> read(List<String> vms) {
    return vms.stream()
        .map(SiteObjectName::parse)
        .filter(vm -> services.tenant().ownsNamespace(vm.namespace()))
        .flatMap(vm ->
            await(cluster.get(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name())).stream())
        .map(KubernetesJson::tree);
  }

  private Stream<JsonNode> list(List<String> namespaces, @Nullable String selector) {
    return namespaces.stream()
        .distinct()
        .filter(services.tenant()::ownsNamespace)
        .flatMap(namespace ->
            await(cluster.list(ResourceKind.VIRTUAL_MACHINE, namespace, selector)).stream())
        .map(KubernetesJson::tree);
  }

  private static String strategy(JsonNode vm) {
    JsonNode running = vm.at("/spec/running");
    return !running.isBoolean()
        ? vm.at("/spec/runStrategy").asText()
        : running.asBoolean() ? RUNNING : HALTED;
  }

  private static String annotation(JsonNode vm) {
    return vm.at("/metadata/annotations").path(ApiGroups.SUSPENDED).asText();
  }

  private static SiteObjectName name(JsonNode vm) {
    return new SiteObjectName(
        vm.at("/metadata/namespace").asText(), vm.at("/metadata/name").asText());
  }
}
