package io.siterecovery.sitemanager;

import io.siterecovery.model.ConditionType;
import io.siterecovery.model.Finding;
import io.siterecovery.model.crd.Crd;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reduces an object to the fields that the console displays, so that a page with 1,000 groups loads
 * quickly.
 */
final class ConsoleObject {

  /** A Failover on a workload cluster is a request. Its operation is on the quorum cluster. */
  static final String QUORUM = "quorum";

  /** Kinds that are as numerous as groups or disks, and that no page needs. */
  private static final Set<Crd> OMITTED = Set.of(Crd.GROUP_OWNERSHIP, Crd.DRBD_VOLUME);

  private static final Set<String> KINDS =
      Stream.concat(
              Stream.of("Cluster", "Node", "VirtualMachine"),
              Crd.ALL.stream().filter(crd -> !OMITTED.contains(crd)).map(crd -> crd.kind().kind()))
          .collect(Collectors.toUnmodifiableSet());

  private static final List<String> ANNOTATIONS = List.of("siterecovery.trilio.io/cordoned");

  private static final List<String> GROUP =
      List.of("activeCluster", "ownershipEpoch", "replication", "replicationHealth", "dataAtRisk");

  /** An object's JSON; empty if the console does not display it, or if it was removed. */
  static Optional<String> of(String cluster, String kind, JsonObject resource) {
    JsonObject object = resource.getJsonObject("object");
    if (object == null
        || !KINDS.contains(kind)
        || (kind.equals("Failover") && !cluster.equals(QUORUM))) {
      return Optional.empty();
    }
    JsonObject shown =
        switch (kind) {
          case "ProtectionGroup" -> group(String.valueOf(resource.getString("namespace")), object);
          case "VirtualMachine" -> machine(object);
          default -> other(object);
        };
    return Optional.of(shown.encode());
  }

  /** The DRBD resources of a group's disks. */
  static List<String> drbdResources(JsonObject group) {
    return list(part(group, "status"), "virtualMachines").stream()
        .flatMap(vm -> list(vm, "volumes").stream())
        .map(volume -> volume.getString("drbdResource", ""))
        .toList();
  }

  private static JsonObject machine(JsonObject object) {
    JsonObject shown = some(object, List.of("printableStatus"));
    if (object.getValue("unprotectable") instanceof JsonArray disks && !disks.isEmpty()) {
      shown.put("unprotectable", disks);
    }
    return shown;
  }

  private static JsonObject other(JsonObject object) {
    JsonObject shown = object.copy();
    JsonObject meta = shown.getJsonObject("meta");
    if (meta != null) {
      JsonObject annotations = part(meta, "annotations");
      JsonObject rest = some(meta, List.of("uid", "createdAt", "deletedAt"));
      for (String name : ANNOTATIONS) {
        if (annotations.containsKey(name)) {
          rest.put(name.substring(name.indexOf('/') + 1), annotations.getValue(name));
        }
      }
      shown.put("meta", rest);
    }
    shown.remove("finalizers");
    part(shown, "status").remove("history");
    return shown;
  }

  /** The console may display 1,000 groups, so each is flattened to a few short fields. */
  private static JsonObject group(String namespace, JsonObject object) {
    JsonObject spec = part(object, "spec");
    JsonObject status = part(object, "status");
    JsonObject shown = some(status, GROUP);
    Object priority = spec.getValue("priority");
    if (priority != null) {
      shown.put("priority", priority);
    }
    if (object.getValue("labels") instanceof JsonObject labels) {
      shown.put("labels", labels);
    }
    if (part(spec, "selector").getValue("namespace") instanceof String selected) {
      shown.put("vmNamespace", selected);
    }
    JsonArray machines = new JsonArray();
    for (JsonObject vm : list(spec, "virtualMachines")) {
      String of = vm.getString("namespace", namespace);
      String name = vm.getString("name");
      machines.add(of.equals(namespace) ? name : of + "/" + name);
    }
    // VMs that are not listed by name appear only in the status.
    Set<String> listed =
        list(spec, "virtualMachines").stream()
            .map(vm -> vm.getString("name"))
            .collect(Collectors.toSet());
    for (JsonObject vm : list(status, "virtualMachines")) {
      String name = vm.getString("name");
      if (!listed.contains(name)) {
        machines.add(name);
      }
    }
    JsonObject unavailable = unavailable(status);
    int running = list(status, "virtualMachines").size() - unavailable.size();
    // A VM that is listed but has not joined the group has no status, and must not look
    // healthy.
    Set<String> unreported = new TreeSet<>(listed);
    list(status, "virtualMachines").forEach(vm -> unreported.remove(vm.getString("name")));
    unreported.forEach(name -> unavailable.put(name, "Unknown"));
    if (!unavailable.isEmpty()) {
      shown.put("unavailable", unavailable);
    }
    List<JsonObject> problems =
        list(status, "findings").stream()
            .filter(finding -> !Finding.INFO.equals(finding.getString("severity")))
            .toList();
    if (!problems.isEmpty()) {
      shown.put("findings", new JsonArray(problems));
    }
    List<String> leftBehind = machines(status, "LeftBehind");
    if (!leftBehind.isEmpty()) {
      shown.put("leftBehind", leftBehind.size()).put("notRecovered", leftBehind);
    }
    JsonArray past = new JsonArray();
    for (JsonObject change : list(status, "pastDataAtRisk")) {
      past.add(JsonArray.of(change.getValue("at"), RiskHistory.plotted(change)));
    }
    if (!past.isEmpty()) {
      shown.put("pastRisk", past);
    }
    String testedAt = part(status, "lastTest").getString("provenAt");
    if (testedAt != null) {
      shown.put("provenAt", testedAt);
    }
    JsonObject lastTest = some(part(status, "lastTest"), List.of("result"));
    if (!lastTest.isEmpty()) {
      shown.put("lastTest", lastTest);
    }
    JsonObject conditions = new JsonObject();
    for (JsonObject condition : list(status, "conditions")) {
      String type = condition.getString("type", "");
      if (isNotable(type, condition)) {
        conditions.put(type, some(condition, List.of("status", "reason", "message")));
      }
      if (type.equals("ReadyForFailover")) {
        shown.put("ready", "True".equals(condition.getString("status")));
        shown.put("why", condition.getString("message", ""));
      } else if (type.equals("Owned")) {
        shown.put("owned", condition.getString("message", ""));
      }
    }
    if (!conditions.isEmpty()) {
      shown.put("conditions", conditions);
    }
    return shown.put("vms", machines).put("running", running);
  }

  /**
   * The availability of each VM that is not running. The last release reports only its power state.
   */
  private static JsonObject unavailable(JsonObject status) {
    JsonObject unavailable = new JsonObject();
    for (JsonObject vm : list(status, "virtualMachines")) {
      String availability =
          vm.getString(
              "availability", "Running".equals(vm.getString("state")) ? "Running" : "Unknown");
      if (!availability.equals("Running")) {
        unavailable.put(vm.getString("name"), availability);
      }
    }
    return unavailable;
  }

  /** Whether lists need a condition. The page of a group requests all of them. */
  private static boolean isNotable(String type, JsonObject condition) {
    String status = condition.getString("status", "");
    if (ConditionType.isFault(type)) {
      // Reprotecting is also false while replicas cannot resync without a repair.
      return status.equals("True")
          || "StandAlone".equals(condition.getString("reason"))
          || "ReplicasDiffer".equals(condition.getString("reason"));
    }
    return type.equals("ReadyForEmergency") || !status.equals("True");
  }

  private static List<String> machines(JsonObject status, String state) {
    return list(status, "virtualMachines").stream()
        .filter(vm -> state.equals(vm.getString("state")))
        .map(vm -> vm.getString("name"))
        .toList();
  }

  private static JsonObject some(JsonObject object, List<String> fields) {
    JsonObject some = new JsonObject();
    for (String field : fields) {
      Object value = object.getValue(field);
      if (value != null) {
        some.put(field, value);
      }
    }
    return some;
  }

  private static JsonObject part(JsonObject object, String name) {
    return object.getValue(name) instanceof JsonObject part ? part : new JsonObject();
  }

  private static List<JsonObject> list(JsonObject object, String name) {
    return object.getValue(name) instanceof JsonArray list
        ? list.stream().filter(JsonObject.class::isInstance).map(JsonObject.class::cast).toList()
        : List.of();
  }

  private ConsoleObject() {}
}
