package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The resource definitions of KubeVirt that matter here, and those of CDI and Multus, with their
 * short names and columns, without their validation.
 */
final class KubeVirtCrds {

  private static final String PATH = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final Duration ESTABLISHED_WITHIN = Duration.ofMinutes(2);
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Map<String, ?> FREE =
      Map.of("type", "object", "x-kubernetes-preserve-unknown-fields", true);

  /** A real API server demands this for groups under k8s.io, and ignores it for the others. */
  private static final Map<String, String> UNAPPROVED =
      Map.of("api-approved.kubernetes.io", "unapproved, for the sandbox");

  private KubeVirtCrds() {}

  /** Returns when all are served. */
  static void install(ClusterApi api) throws IOException, InterruptedException {
    List<Map<String, ?>> all =
        List.of(
            virtualMachine(),
            instance(),
            plain(ResourceKind.KUBEVIRT, "kv"),
            plain(ResourceKind.INSTANCETYPE, "vminstancetype"),
            plain(ResourceKind.CLUSTER_INSTANCETYPE, "vmclusterinstancetype"),
            plain(ResourceKind.LIVE_MIGRATION, "vmim"),
            plain(ResourceKind.VM_RESTORE, "vmrestore"),
            crd(
                ResourceKind.VM_SNAPSHOT,
                List.of("vmsnapshot"),
                Map.of("status", Map.of()),
                Stream.of(
                    column("SourceName", "string", ".spec.source.name", 0),
                    column("Phase", "string", ".status.phase", 0),
                    column("ReadyToUse", "boolean", ".status.readyToUse", 0))),
            plain(ResourceKind.VM_SNAPSHOT_CONTENT, "vmsnapshotcontent"),
            crd(
                DataVolumes.KIND,
                List.of("dv", "dvs"),
                Map.of("status", Map.of()),
                Stream.of(column("Phase", "string", ".status.phase", 0))),
            plain(ResourceKind.PREFERENCE, "vmpref"),
            plain(ResourceKind.CLUSTER_PREFERENCE, "vmcp"),
            plain(ResourceKind.NETWORK_ATTACHMENT, "net-attach-def"));
    install(
        api,
        all,
        List.of(
            ResourceKind.VIRTUAL_MACHINE,
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            ResourceKind.KUBEVIRT,
            ResourceKind.LIVE_MIGRATION,
            ResourceKind.VM_RESTORE,
            ResourceKind.VM_SNAPSHOT,
            ResourceKind.VM_SNAPSHOT_CONTENT,
            DataVolumes.KIND,
            ResourceKind.INSTANCETYPE,
            ResourceKind.CLUSTER_INSTANCETYPE,
            ResourceKind.PREFERENCE,
            ResourceKind.CLUSTER_PREFERENCE,
            ResourceKind.NETWORK_ATTACHMENT));
    long deadline = System.nanoTime() + ESTABLISHED_WITHIN.toNanos();
    for (KubeVirtInstallation.Part part : KubeVirtInstallation.parts()) {
      Response response = respond(() -> api.create(part.path(), part.object()), deadline);
      if (!response.ok() && !response.conflict()) {
        throw new IOException("cannot install KubeVirt: " + response.message());
      }
    }
  }

  /** Those of VolumeSnapshots, which come with a storage system. */
  static void installSnapshots(ClusterApi api) throws IOException, InterruptedException {
    Map<String, ?> status = Map.of("status", Map.of());
    install(
        api,
        List.of(
            crd(
                ResourceKind.VOLUME_SNAPSHOT,
                List.of("vs"),
                status,
                Stream.of(column("ReadyToUse", "boolean", ".status.readyToUse", 0))),
            crd(
                ResourceKind.VOLUME_SNAPSHOT_CONTENT,
                List.of("vsc"),
                status,
                Stream.of(column("ReadyToUse", "boolean", ".status.readyToUse", 0))),
            plain(ResourceKind.VOLUME_SNAPSHOT_CLASS, "vsclass"),
            crd(
                ResourceKind.VOLUME_GROUP_SNAPSHOT,
                List.of("vgs"),
                status,
                Stream.of(column("ReadyToUse", "boolean", ".status.readyToUse", 0))),
            plain(ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS, "vgsclass")),
        List.of(
            ResourceKind.VOLUME_SNAPSHOT,
            ResourceKind.VOLUME_SNAPSHOT_CONTENT,
            ResourceKind.VOLUME_SNAPSHOT_CLASS,
            ResourceKind.VOLUME_GROUP_SNAPSHOT,
            ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS));
  }

  private static void install(ClusterApi api, List<Map<String, ?>> all, List<ResourceKind> kinds)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + ESTABLISHED_WITHIN.toNanos();
    for (Map<String, ?> crd : all) {
      Response response = respond(() -> api.create(PATH, crd), deadline);
      if (!response.ok() && !response.conflict()) {
        throw new IOException("cannot install a definition: " + response.message());
      }
    }
    for (ResourceKind kind : kinds) {
      awaitServed(api, kind, deadline);
    }
  }

  /** An API server that has just started may respond more slowly than the simulators' timeout. */
  private static Response respond(Supplier<CompletableFuture<Response>> call, long deadline)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return ClusterApi.await(call.get());
      } catch (IOException e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
      }
    }
  }

  private static void awaitServed(ClusterApi api, ResourceKind kind, long deadline)
      throws IOException, InterruptedException {
    String list = "/apis/%s/%s?limit=1".formatted(kind.apiVersion(), kind.plural());
    String crd = PATH + "/" + kind.plural() + "." + kind.group();
    var never = new CountDownLatch(1);
    while (!established(respond(() -> api.get(crd), deadline))
        || !respond(() -> api.get(list), deadline).ok()) {
      if (System.nanoTime() > deadline || never.await(50, TimeUnit.MILLISECONDS)) {
        throw new IOException(kind.qualified() + " is not established");
      }
    }
  }

  private static boolean established(Response response) throws IOException {
    if (!response.ok()) {
      return false;
    }
    JsonNode conditions = MAPPER.readTree(response.body()).at("/status/conditions");
    return conditions
        .valueStream()
        .anyMatch(c ->
            c.path("type").asText().equals("Established")
                && c.path("status").asText().equals("True"));
  }

  private static Map<String, ?> virtualMachine() {
    return crd(
        ResourceKind.VIRTUAL_MACHINE,
        List.of("vm", "vms"),
        Map.of("status", Map.of()),
        Stream.of(
            column("Age", "date", ".metadata.creationTimestamp", 0),
            column("Status", "string", ".status.printableStatus", 0),
            column("Ready", "string", ".status.conditions[?(@.type=='Ready')].status", 0)));
  }

  /** Without status subresource, as KubeVirt's is: its phase is written like any other field. */
  private static Map<String, ?> instance() {
    return crd(
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        List.of("vmi", "vmis"),
        Map.of(),
        Stream.of(
            column("Age", "date", ".metadata.creationTimestamp", 0),
            column("Phase", "string", ".status.phase", 0),
            column("IP", "string", ".status.interfaces[0].ipAddress", 0),
            column("NodeName", "string", ".status.nodeName", 0),
            column("Ready", "string", ".status.conditions[?(@.type=='Ready')].status", 0),
            column(
                "Live-Migratable",
                "string",
                ".status.conditions[?(@.type=='LiveMigratable')].status",
                1),
            column("Paused", "string", ".status.conditions[?(@.type=='Paused')].status", 1)));
  }

  private static Map<String, ?> plain(ResourceKind kind, String shortName) {
    return crd(
        kind,
        List.of(shortName),
        Map.of(),
        Stream.of(column("Age", "date", ".metadata.creationTimestamp", 0)));
  }

  private static Map<String, ?> crd(
      ResourceKind kind,
      List<String> shortNames,
      Map<String, ?> subresources,
      Stream<Map<String, ?>> columns) {
    Map<String, ?> schema =
        Map.of(
            "type",
            "object",
            "x-kubernetes-preserve-unknown-fields",
            true,
            "properties",
            Map.of(
                "apiVersion", Map.of("type", "string"),
                "kind", Map.of("type", "string"),
                "metadata", Map.of("type", "object"),
                "spec", FREE,
                "status", FREE));
    Map<String, ?> version =
        Map.of(
            "name",
            kind.version(),
            "served",
            true,
            "storage",
            true,
            "subresources",
            subresources,
            "additionalPrinterColumns",
            columns.toList(),
            "schema",
            Map.of("openAPIV3Schema", schema));
    return Map.of(
        "apiVersion",
        "apiextensions.k8s.io/v1",
        "kind",
        "CustomResourceDefinition",
        "metadata",
        Map.of("name", kind.plural() + "." + kind.group(), "annotations", UNAPPROVED),
        "spec",
        Map.of(
            "group",
            kind.group(),
            "scope",
            kind.namespaced() ? "Namespaced" : "Cluster",
            "names",
            Map.of(
                "kind", kind.kind(),
                "listKind", kind.kind() + "List",
                "plural", kind.plural(),
                "singular", kind.kind().toLowerCase(Locale.ROOT),
                "shortNames", shortNames,
                "categories", List.of("all")),
            "versions",
            List.of(version)));
  }

  private static Map<String, ?> column(String name, String type, String path, int priority) {
    return Map.of("name", name, "type", type, "jsonPath", path, "priority", priority);
  }
}
