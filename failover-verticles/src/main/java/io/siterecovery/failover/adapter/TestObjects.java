package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.failover.core.testfailover.NamespaceRules;
import io.siterecovery.failover.core.testfailover.TestNetwork;
import io.siterecovery.failover.core.testfailover.TestVmBuilder;
import io.siterecovery.failover.core.testfailover.network.CopyInterfaces;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import io.siterecovery.model.definition.Reference;
import io.siterecovery.model.definition.References;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates the objects of one test failover on its cluster. Each has the test's uid as a label.
 * Other objects are never changed.
 */
public final class TestObjects {

  private static final String DRIVER = "linstor.csi.linbit.com";
  private static final String STATE_OF = "persistent-state-for";

  /** Configuration that a VM reads from its own namespace. */
  private static final Set<ResourceKind> LOCAL =
      Set.of(
          ResourceKind.SECRET,
          ResourceKind.CONFIG_MAP,
          ResourceKind.SERVICE_ACCOUNT,
          ResourceKind.INSTANCETYPE,
          ResourceKind.PREFERENCE,
          ResourceKind.CONTROLLER_REVISION);

  private final KubernetesApi cluster;
  private final String namespace;
  private final String test;

  private final CloneNames names;
  private final @Nullable KeptNetworks networks;

  /**
   * @param test the label value of its objects
   */
  public TestObjects(KubernetesApi cluster, String namespace, String test) {
    this(cluster, namespace, test, CloneNames.UNCHANGED, null);
  }

  /**
   * @param networks null unless the copies keep their interfaces
   */
  public TestObjects(
      KubernetesApi cluster,
      String namespace,
      String test,
      CloneNames names,
      @Nullable KeptNetworks networks) {
    this.networks = networks;
    this.names = names;
    this.cluster = cluster;
    this.namespace = namespace;
    this.test = test;
  }

  public String test() {
    return test;
  }

  /**
   * The uid of the test that created the namespace. An empty text means that no test did; an absent
   * value, that the namespace does not exist.
   */
  public Optional<String> namespaceOf() {
    return await(cluster.get(ResourceKind.NAMESPACE, "", namespace))
        .map(found -> label(KubernetesJson.tree(found)));
  }

  /** Creates the namespace and its NetworkPolicy, before anything else is in it. */
  public void createNamespace() {
    ObjectNode created = object(ResourceKind.NAMESPACE, "", namespace);
    if (networks != null) {
      // KubeMacPool would object that the halted standby VMs have the same MAC addresses.
      created.withObject("/metadata/labels").put("mutatevirtualmachines.kubemacpool.io", "ignore");
    }
    try {
      create(ResourceKind.NAMESPACE, created);
    } catch (KubernetesFailure failure) {
      // Tests of two deployments can both find the namespace free. A conflict is retried.
      if (failure.reason() == Reason.ALREADY_EXISTS
          && namespaceOf().filter(String::isEmpty).isEmpty()) {
        throw new KubernetesFailure(
            Reason.CONFLICT, 409, "namespace %s is in use by another test".formatted(namespace));
      }
      throw failure;
    }
    ObjectNode policy = object(ResourceKind.NETWORK_POLICY, namespace, "site-recovery-isolation");
    ObjectNode spec = policy.putObject("spec");
    spec.putObject("podSelector");
    spec.putArray("policyTypes").add("Ingress").add("Egress");
    spec.putArray("ingress").addObject().putArray("from").addObject().putObject("podSelector");
    spec.putArray("egress").addObject().putArray("to").addObject().putObject("podSelector");
    create(ResourceKind.NETWORK_POLICY, policy);
  }

  /** Gives the test's namespace the Pod Security level of the VMs' own, before it has pods. */
  public void restrictLike(String original) {
    NamespaceRules.podSecurity(read(ResourceKind.NAMESPACE, "", original), readNamespace())
        .ifPresent(
            patch -> await(cluster.mergePatch(ResourceKind.NAMESPACE, "", namespace, patch)));
  }

  /**
   * Creates a PV for a cloned disk, and the PVC that is bound to it.
   *
   * @param original the group's namespace, whose PVC provides the access and volume modes
   */
  public void createDisk(Disk disk, String original, long sizeKib) {
    JsonNode pvc = read(ResourceKind.PERSISTENT_VOLUME_CLAIM, original, disk.claim());
    String size = sizeKib + "Ki";
    String name = volume(disk);
    ObjectNode volume = object(ResourceKind.PERSISTENT_VOLUME, "", name);
    ObjectNode spec = volume.putObject("spec");
    spec.putObject("capacity").put("storage", size);
    copyModes(pvc, spec);
    spec.put("persistentVolumeReclaimPolicy", "Retain").put("storageClassName", "");
    ObjectNode csi = spec.putObject("csi").put("driver", DRIVER);
    likeOriginal(pvc, spec, csi);
    csi.put("volumeHandle", disk.volume() == 0 ? disk.copy() : disk.copy() + "/" + disk.volume());
    spec.putObject("claimRef")
        .put("apiVersion", "v1")
        .put("kind", "PersistentVolumeClaim")
        .put("namespace", namespace)
        .put("name", names.of(disk.claim()));
    create(ResourceKind.PERSISTENT_VOLUME, volume);
    ObjectNode bound = pvcLike(pvc);
    ObjectNode pvcSpec = bound.putObject("spec");
    copyModes(pvc, pvcSpec);
    pvcSpec.put("storageClassName", "").put("volumeName", name);
    pvcSpec.putObject("resources").putObject("requests").put("storage", size);
    create(ResourceKind.PERSISTENT_VOLUME_CLAIM, bound);
  }

  /** The metadata of the copy of a PVC. KubeVirt finds a VM's TPM and EFI state by a label. */
  public ObjectNode pvcLike(JsonNode original) {
    ObjectNode copy =
        object(
            ResourceKind.PERSISTENT_VOLUME_CLAIM,
            namespace,
            names.of(original.at("/metadata/name").asText()));
    JsonNode stateOf = original.at("/metadata/labels").path(STATE_OF);
    if (stateOf.isTextual()) {
      copy.withObject("/metadata/labels").put(STATE_OF, names.of(stateOf.asText()));
    }
    return copy;
  }

  /** Copies the volume mode, the type of the file system and its mount options. */
  private void likeOriginal(JsonNode pvc, ObjectNode spec, ObjectNode csi) {
    String original = pvc.at("/spec/volumeName").asText();
    if (original.isEmpty()) {
      return;
    }
    JsonNode source = read(ResourceKind.PERSISTENT_VOLUME, "", original).path("spec");
    // Since the plan, a user may have replaced the PVC with one that names any volume.
    if (!source.at("/claimRef/namespace").equals(pvc.at("/metadata/namespace"))) {
      return;
    }
    if (source.has("mountOptions")) {
      spec.set("mountOptions", source.get("mountOptions"));
    }
    for (String field : List.of("fsType", "volumeAttributes")) {
      if (source.path("csi").has(field)) {
        csi.set(field, source.path("csi").get(field));
      }
    }
  }

  public static void copyModes(JsonNode pvc, ObjectNode spec) {
    spec.set("accessModes", pvc.at("/spec/accessModes"));
    spec.put("volumeMode", pvc.at("/spec/volumeMode").asText("Filesystem"));
  }

  /**
   * Creates and starts the copy of a VM, after the configuration to which it refers.
   *
   * @param copied the PVCs in the test's namespace
   * @param shared whether it joins the network of a plan's test
   */
  public void createMachine(
      String original, String name, Set<String> localDiscs, Set<String> copied, boolean shared) {
    JsonNode vm = read(ResourceKind.VIRTUAL_MACHINE, original, name);
    ObjectNode machine = TestVmBuilder.of(vm, namespace, test, localDiscs);
    Optional<String> lacking = TestVmBuilder.missingClaim(machine, copied);
    if (lacking.isPresent()) {
      throw new KubernetesFailure(
          Reason.INVALID,
          0,
          "VM %s cannot be tested: its ephemeral disk is backed by PVC %s, which test failovers do not copy. Use a containerDisk or a replicated disk instead"
              .formatted(name, lacking.get()));
    }
    if (networks != null) {
      keepInterfaces(machine, vm, networks);
    }
    for (Reference reference : References.of(vm)) {
      boolean everywhere =
          reference.kind().equals(ResourceKind.SERVICE_ACCOUNT)
              && reference.name().equals("default");
      if (LOCAL.contains(reference.kind()) && !everywhere) {
        copy(reference);
      }
    }
    names.rename(machine);
    if (shared) {
      Optional<String> dns = Optional.empty();
      if (await(cluster.get(ResourceKind.JOB, namespace, TestNetwork.DNS)).isPresent()) {
        dns =
            Optional.of(
                read(ResourceKind.SERVICE, namespace, TestNetwork.DNS)
                    .at("/spec/clusterIP")
                    .asText());
      }
      TestNetwork.join(machine, original, dns);
    }
    create(ResourceKind.VIRTUAL_MACHINE, machine);
  }

  private static void keepInterfaces(ObjectNode copy, JsonNode vm, KeptNetworks networks) {
    Optional<String> added = CopyInterfaces.unplanned(vm, networks);
    if (added.isPresent()) {
      throw new KubernetesFailure(
          Reason.INVALID,
          0,
          "VM %s was attached to network %s after the test had started. Run the test again"
              .formatted(vm.at("/metadata/name").asText(), added.get()));
    }
    CopyInterfaces.keep(copy, vm, networks);
  }

  private void copy(Reference reference) {
    Optional<GenericKubernetesResource> found =
        await(cluster.get(reference.kind(), reference.namespace(), reference.name()));
    if (found.isEmpty()) {
      if (reference.optional()) {
        return;
      }
      throw missing(reference.toString());
    }
    ObjectNode copy =
        DefinitionCopy.of(reference.kind(), KubernetesJson.tree(found.get()), Adaptation.NONE);
    copy.withObject("/metadata")
        .put("namespace", namespace)
        .put("name", names.of(reference.name()))
        .remove("annotations");
    copy.withObject("/metadata/labels").put(ApiGroups.TEST_LABEL, test);
    TestVmBuilder.restrict(reference.kind(), copy);
    create(reference.kind(), copy);
  }

  public JsonNode readNamespace() {
    return read(ResourceKind.NAMESPACE, "", namespace);
  }

  public void createJob(String name, ObjectNode spec) {
    ObjectNode job = object(ResourceKind.JOB, namespace, name);
    job.set("spec", spec);
    create(ResourceKind.JOB, job);
  }

  public static Future<Void> ignoreNotFound(Throwable failure) {
    return failure instanceof KubernetesFailure f && f.reason() == Reason.NOT_FOUND
        ? Future.succeededFuture()
        : Future.failedFuture(failure);
  }

  public JsonNode read(ResourceKind kind, String in, String name) {
    return await(cluster.get(kind, in, name))
        .map(KubernetesJson::tree)
        .orElseThrow(() -> missing(kind.kind() + " " + in + "/" + name));
  }

  private KubernetesFailure missing(String what) {
    return new KubernetesFailure(
        Reason.INVALID, 404, what + " does not exist on " + cluster.name());
  }

  /**
   * Creates an object. One that an earlier attempt of this test created is kept; any other is an
   * error.
   */
  public void create(ResourceKind kind, ObjectNode object) {
    GenericKubernetesResource made = KubernetesJson.object(object);
    made.setApiVersion(kind.apiVersion());
    made.setKind(kind.kind());
    String in = object.at("/metadata/namespace").asText();
    String name = object.at("/metadata/name").asText();
    try {
      await(cluster.create(kind, made));
    } catch (KubernetesFailure failure) {
      boolean ours =
          failure.reason() == Reason.ALREADY_EXISTS
              && (kind.equals(ResourceKind.NETWORK_POLICY) || isOwn(kind, in, name));
      if (!ours) {
        throw failure;
      }
    }
  }

  /** Another test's object may have been deleted since it was found to exist. */
  private boolean isOwn(ResourceKind kind, String in, String name) {
    return await(cluster.get(kind, in, name))
        .filter(found -> label(KubernetesJson.tree(found)).equals(test))
        .isPresent();
  }

  public ObjectNode object(ResourceKind kind, String in, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = object.putObject("metadata").put("name", name);
    if (!in.isEmpty()) {
      metadata.put("namespace", in);
    }
    metadata.putObject("labels").put(ApiGroups.TEST_LABEL, test);
    return object;
  }

  public static String volume(Disk disk) {
    return disk.volume() == 0 ? disk.copy() : disk.copy() + "-" + disk.volume();
  }

  public static String label(JsonNode object) {
    return object.at("/metadata/labels").path(ApiGroups.TEST_LABEL).asText();
  }
}
