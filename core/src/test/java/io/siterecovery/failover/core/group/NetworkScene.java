package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.group.model.Selection;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.NetworkMapping;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A running group with network resources. Every kind is listed, unless a test says otherwise. */
abstract class NetworkScene extends GroupScene {

  static final String SERVICE = "{metadata: {name: web}, spec: {selector: {app: web}}}";

  private final Map<ClusterId, Map<ResourceKind, Listing>> objects = new HashMap<>();

  /** Fields of the group's spec. */
  String features = "";

  NetworkMap mappings = NetworkMap.NONE;
  Optional<NetworkObservation.Dns> dns = Optional.empty();

  NetworkScene() {
    settled();
    for (ClusterId site : List.of(SOURCE, TARGET)) {
      new NetworkFeatures(true, true, true, true, true, true, List.of())
          .watchedKinds()
          .forEach(kind -> state(site, kind, Listing.State.LISTED));
      vm(site, "{metadata: {labels: {app: web}}}");
    }
  }

  final void vm(ClusterId site, String template) {
    put(
        site,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: vm}, spec: {template: %s}}".formatted(template));
  }

  final void put(ClusterId site, ResourceKind kind, String object) {
    Map<String, JsonNode> all =
        new TreeMap<>(at(site).getOrDefault(kind, Listing.PENDING).objects());
    all.put(ObjectSummary.name(yaml(object)), ObjectSummary.of(kind, yaml(object)));
    at(site).put(kind, new Listing(Listing.State.LISTED, all));
  }

  final void state(ClusterId site, ResourceKind kind, Listing.State state) {
    at(site).put(kind, new Listing(state, at(site).getOrDefault(kind, Listing.PENDING).objects()));
  }

  private Map<ResourceKind, Listing> at(ClusterId site) {
    return objects.computeIfAbsent(site, _ -> new HashMap<>());
  }

  /** Maps {@code production/lan} with 10.1.0.0/24 to {@code production/lan2} with 10.2.0.0/24. */
  void mapLan() {
    mappings =
        NetworkMap.of(
            List.of(
                new NetworkMapping(
                    new NetworkMapping.Network("production/lan", "10.1.0.0/24"),
                    new NetworkMapping.Network("production/lan2", "10.2.0.0/24"))),
            _ -> true);
  }

  @Override
  ProtectionGroupSpec spec(String desiredState) {
    ObjectNode spec = ResourceJson.write(super.spec(desiredState)).deepCopy();
    spec.setAll(yaml("{" + features + "}"));
    return ResourceJson.read("spec", spec, ProtectionGroupSpec.class);
  }

  @Override
  protected GroupObservation observe() {
    GroupObservation plain = super.observe();
    return new GroupObservation(
        plain.now(),
        plain.deployment(),
        plain.instanceId(),
        plain.group(),
        true,
        plain.definition(),
        plain.ownership(),
        plain.operation(),
        plain.sites(),
        plain.replication(),
        plain.taints(),
        plain.definitions(),
        plain.past(),
        plain.restrictions(),
        plain.tested(),
        new NetworkObservation(
            Map.of(SOURCE, new SiteObjects(at(SOURCE)), TARGET, new SiteObjects(at(TARGET))),
            mappings,
            DnsSuffixes.parse("apps.example.com"),
            dns),
        Selection.NONE,
        Optional.empty(),
        SnapshotObservation.NONE,
        RoutineWork.NONE,
        List.of(),
        Set.of());
  }

  static ObjectNode yaml(String text) {
    try {
      return (ObjectNode) new YAMLMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
