package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Bugs in selectors, included resources and DNS names. The first word of each name tells the test
 * which invariant must find it.
 */
final class NetworkMutants {

  static List<Mutant> all() {
    return List.of(
        publishing(
            "name-unguarded",
            "a DNSEndpoint is written without a precondition",
            patch -> patch.withObject("/metadata").remove("resourceVersion")),
        publishing(
            "name-stays", "a DNSEndpoint keeps its first targets", patch -> patch.remove("spec")),
        Mutant.seeing(
            "closed-unverified",
            "only the preflight checks the policies",
            observed ->
                with(
                    observed,
                    Observation::target,
                    with(observed.target(), Side::missingPolicies, List.of()))),
        granting(
            "granted-any-domain",
            "a deployment may use any domain",
            network -> with(network, Granted.Network::dnsSuffixes, DnsSuffixes.parse("example"))),
        granting(
            "granted-namespaces",
            "every deployment may create namespaces",
            network -> with(network, Granted.Network::createsNamespaces, true)),
        Mutant.acting(
            "granted-any-network",
            "a mapping may lead to any namespace",
            ports ->
                with(
                    ports,
                    Ports::tenant,
                    with(
                        ports.tenant(),
                        Tenant::zone,
                        with(ports.tenant().zone(), ProtectionZoneSpec::namespaces, null)))),
        Mutant.acting(
            "roundtrip-unmapped",
            "an edit at the DR site is synced back with that site's networks",
            ports -> with(ports, Ports::primary, takingTemplates(ports.primary(), ports.dr()))),
        Mutant.acting(
            "member-follows-labels",
            "a VM that loses its label leaves the group",
            ports -> AlteredApi.atSites(ports, NetworkMutants::removingUnlabelledVms)));
  }

  private static Mutant publishing(String name, String what, Consumer<ObjectNode> alter) {
    return Mutant.acting(
        name,
        what,
        ports ->
            AlteredApi.everywhere(
                ports,
                sound ->
                    new AlteredApi(sound) {
                      @Override
                      public Future<GenericKubernetesResource> mergePatch(
                          ResourceKind kind, String namespace, String object, ObjectNode patch) {
                        ObjectNode altered = patch.deepCopy();
                        if (kind.equals(ResourceKind.DNS_ENDPOINT)) {
                          alter.accept(altered);
                        }
                        return sound.mergePatch(kind, namespace, object, altered);
                      }
                    }));
  }

  private static Mutant granting(String name, String what, UnaryOperator<Granted.Network> alter) {
    return Mutant.acting(
        name,
        what,
        ports -> {
          Granted granted = ports.tenant().granted();
          return with(
              ports,
              Ports::tenant,
              with(
                  ports.tenant(),
                  Tenant::granted,
                  with(granted, Granted::network, alter.apply(granted.network()))));
        });
  }

  private static KubernetesApi takingTemplates(KubernetesApi primary, KubernetesApi dr) {
    return new AlteredApi(primary) {
      @Override
      public Future<GenericKubernetesResource> mergePatch(
          ResourceKind kind, String namespace, String name, ObjectNode patch) {
        if (!kind.equals(ResourceKind.VIRTUAL_MACHINE) || !patch.path("metadata").has("labels")) {
          return primary.mergePatch(kind, namespace, name, patch);
        }
        return dr.get(kind, namespace, name)
            .compose(copy -> {
              ObjectNode altered = patch.deepCopy();
              copy.ifPresent(vm ->
                  altered
                      .withObject("/spec")
                      .set("template", KubernetesJson.tree(vm).at("/spec/template")));
              return primary.mergePatch(kind, namespace, name, altered);
            });
      }
    };
  }

  private static KubernetesApi removingUnlabelledVms(KubernetesApi sound) {
    return new AlteredApi(sound) {
      @Override
      public Future<GenericKubernetesResource> patchStatus(
          ResourceKind kind, String namespace, String name, JsonPatch patch) {
        return sound
            .patchStatus(kind, namespace, name, patch)
            .onSuccess(written -> {
              ObjectNode group = KubernetesJson.tree(written).deepCopy();
              String warnings = group.at("/status/warnings").toString();
              if (group.at("/spec/virtualMachines") instanceof ArrayNode members
                  && warnings.contains("does not match")) {
                members.removeIf(
                    vm -> warnings.contains("VM " + vm.path("name").asText() + " does not match"));
                var _ = sound.mergePatch(kind, namespace, name, group.retain("spec"));
              }
            });
      }
    };
  }

  private NetworkMutants() {}
}
