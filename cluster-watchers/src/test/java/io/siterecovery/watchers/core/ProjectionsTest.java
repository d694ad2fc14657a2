package io.siterecovery.watchers.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventType;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares short objects of the API (YAML) with their published facts (JSON). */
class ProjectionsTest {

  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private record Row(WatchedKind kind, String object, String fact) {}

  private static final List<Row> TABLE =
      List.of(
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              """
              spec:
                runStrategy: RerunOnFailure
                template:
                  spec:
                    volumes:
                    - {name: root, dataVolume: {name: dv}}
                    - {name: data, persistentVolumeClaim: {claimName: pvc}}
                    - {name: dump, memoryDump: {claimName: md, hotpluggable: true}}
                    - {name: init, cloudInitNoCloud: {userData: x}}
                    - {name: img, containerDisk: {image: i}}
                    - {name: eph, ephemeral: {persistentVolumeClaim: {claimName: e}}}
                    - {name: new, somethingNew: {}}
              status: {printableStatus: Running}
              """,
              """
              {runStrategy: RerunOnFailure, claims: [dv, pvc, md],
               unprotectable: [new (somethingNew)],
               printableStatus: Running}
              """),
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              """
              spec:
                runStrategy: Always
                template: {spec: {volumes: [{name: a, dataVolume: {name: new}}]}}
              status:
                conditions: [{type: VolumesChange, status: 'True'}]
                volumeUpdateState:
                  volumeMigrationState:
                    migratedVolumes: [{volumeName: a, sourcePVCInfo: {claimName: old}}]
              """,
              """
              {runStrategy: Always, claims: [old], unprotectable: [],
               lockedBy: volume migration}
              """),
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              """
              spec:
                instancetype: {name: small, revisionName: r1}
                preference: {name: linux, revisionName: p2}
              status:
                stateChangeRequests: [{action: Stop, uid: u}, {action: Start}]
                instancetypeRef: {controllerRevisionRef: {name: r1}}
                preferenceRef: {controllerRevisionRef: {name: p1}}
              """,
              """
              {claims: [], unprotectable: [], startRequested: true,
               pins: [{field: instancetype, revision: r1, inStatus: true},
                      {field: preference, revision: p2, inStatus: false}]}
              """),
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              "status: {stateChangeRequests: [{action: Stop, uid: u}]}",
              "{claims: [], unprotectable: []}"),
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              "spec: {running: false}",
              "{running: false, claims: [], unprotectable: []}"),
          new Row(
              WatchedKind.VIRTUAL_MACHINE,
              "spec: {running: 'yes', template: [1], runStrategy: 7}",
              "{claims: [], unprotectable: []}"),
          new Row(
              WatchedKind.VIRTUAL_MACHINE_INSTANCE,
              "status: {phase: Running, nodeName: n1, conditions: [{type: Ready, status:"
                  + " 'True'}]}",
              "{phase: Running, node: n1, ready: true}"),
          new Row(
              WatchedKind.VIRTUAL_MACHINE_INSTANCE,
              "status: {conditions: [{type: Ready, status: 'False'}, {type: Other,"
                  + " status: 'True'}]}",
              "{phase: '', ready: false}"),
          new Row(
              WatchedKind.VIRTUAL_MACHINE_INSTANCE,
              """
              spec:
                domain: {firmware: {uuid: u-1}}
                volumes:
                - {name: root, dataVolume: {name: dv}}
                - {name: more, dataVolume: {name: dv-2, hotpluggable: true}}
                - {name: data, persistentVolumeClaim: {claimName: pvc, hotpluggable: true}}
              status: {conditions: [{type: AgentConnected, status: 'True'}]}
              """,
              """
              {phase: '', ready: false, firmwareUuid: u-1, addedClaims: [dv-2, pvc],
               agentConnected: true, claims: [dv]}
              """),
          new Row(
              WatchedKind.LAUNCHER_POD,
              "{spec: {nodeName: n1}, status: {phase: Running}}",
              "{vm: '', phase: Running, node: n1}"),
          new Row(
              WatchedKind.PERSISTENT_VOLUME_CLAIM,
              "{spec: {storageClassName: s, volumeName: v}, status: {phase: Bound}}",
              "{storageClass: s, volumeName: v, phase: Bound}"),
          new Row(
              WatchedKind.PERSISTENT_VOLUME_CLAIM,
              "{spec: {accessModes: [ReadWriteMany], volumeMode: Filesystem}}",
              "{phase: '', sharedFiles: true}"),
          new Row(
              WatchedKind.PERSISTENT_VOLUME_CLAIM,
              "{spec: {accessModes: [ReadWriteMany], volumeMode: Block}}",
              "{phase: ''}"),
          new Row(
              WatchedKind.PERSISTENT_VOLUME,
              "{spec: {csi: {driver: d, volumeHandle: h/1}, claimRef: {namespace: n,"
                  + " name: c}}, status: {phase: Bound}}",
              "{driver: d, volumeHandle: h/1, claimNamespace: n, claimName: c, phase:" + " Bound}"),
          new Row(WatchedKind.PERSISTENT_VOLUME, "{spec: {nfs: {server: s}}}", "{phase: ''}"),
          new Row(
              WatchedKind.STORAGE_CLASS,
              "{provisioner: p, parameters: {placementCount: '2', odd: 3}}",
              "{provisioner: p, parameters: {placementCount: '2'}}"),
          new Row(
              WatchedKind.NODE,
              "{spec: {unschedulable: true, taints: [{key: a/b, value: v, effect:"
                  + " NoSchedule}, {key: c, effect: NoExecute}]}, status: {conditions:"
                  + " [{type: Ready, status: Unknown}], nodeInfo: {bootID: b}}}",
              "{bootId: b, ready: false, unschedulable: true, taints: ['a/b=v:NoSchedule',"
                  + " 'c:NoExecute']}"),
          new Row(
              WatchedKind.VOLUME_ATTACHMENT,
              "{spec: {nodeName: n, source: {persistentVolumeName: v}}, status:"
                  + " {attached: true}}",
              "{volume: v, node: n, attached: true}"),
          new Row(
              WatchedKind.VOLUME_ATTACHMENT,
              "{spec: {nodeName: n, source: {inlineVolumeSpec: {}}}}",
              "{volume: '', node: n, attached: false}"),
          new Row(WatchedKind.FENCE, "data: {web: prod/g/3/1}", "claims: {web: prod/g/3/1}"),
          new Row(
              WatchedKind.of(ResourceKind.PROTECTION_GROUP),
              "{spec: {virtualMachines: [{name: a, bootGroup: 2}]}, status: {vmCount: 1}}",
              "{finalizers: [f], spec: {virtualMachines: [{name: a, bootGroup: 2}]},"
                  + " status: {vmCount: 1}}"),
          new Row(
              WatchedKind.of(ResourceKind.GROUP_OWNERSHIP),
              "{}",
              "{finalizers: [f], spec: {}, status: {}}"));

  @Test
  void each_kind_shows_the_fields_that_are_decided_on() throws Exception {
    for (Row row : TABLE) {
      var fact =
          (com.fasterxml.jackson.databind.node.ObjectNode)
              EventCodec.tree((Record) project(row.kind(), row.object()));
      fact.remove(List.of("meta", "definition", "digest", "macs"));
      assertThat(JSON.readTree(fact.toString()))
          .as(row.kind() + " " + row.object())
          .isEqualTo(JSON.readTree(YAML.readTree(row.fact()).toString()));
    }
  }

  @Test
  void definitions_are_published_as_a_digest_and_their_dependencies() throws Exception {
    String vm =
        "{spec: {running: true, template: {spec: {domain: {devices: {tpm: {persistent: true},"
            + " interfaces: [{name: a}, {name: b, macAddress: '02:01'}]}}, volumes: [{name: v,"
            + " secret: {secretName: s}}]}}}}";
    VirtualMachineFact on = (VirtualMachineFact) project(WatchedKind.VIRTUAL_MACHINE, vm);
    VirtualMachineFact off =
        (VirtualMachineFact)
            project(WatchedKind.VIRTUAL_MACHINE, vm.replace("true, temp", "false, temp"));
    assertThat(on.definition()).isEqualTo(off.definition());
    assertThat(on.definition())
        .satisfies(d -> {
          assertThat(d.keepsState()).isTrue();
          assertThat(d.openInterfaces()).containsExactly("a");
          assertThat(d.needs())
              .extracting(n -> n.kind() + " " + n.name())
              .containsExactly("Secret s");
          assertThat(d.openFirmware()).isTrue();
        });
    String sized = "spec: {instancetype: {name: small}}\n";
    VirtualMachineDefinition given =
        definition(sized + "status: {instancetypeRef: {controllerRevisionRef: {name: r-1}}}");
    assertThat(given.needs())
        .extracting(VirtualMachineDefinition.Need::name)
        .containsExactly("small", "r-1");
    assertThat(given.digest()).isNotEqualTo(definition(sized).digest());
    VirtualMachineInstanceFact guest =
        (VirtualMachineInstanceFact)
            project(
                WatchedKind.VIRTUAL_MACHINE_INSTANCE,
                "status: {interfaces: [{name: a, mac: '02:09'}, {mac: '02:07'}]}");
    assertThat(guest.macs()).containsExactly(Map.entry("a", "02:09"));
    PersistentVolumeFact unclaimed =
        (PersistentVolumeFact) project(WatchedKind.PERSISTENT_VOLUME, "{spec: {nfs: {server: s}}}");
    assertThat(unclaimed.digest()).isNotEmpty();
    Record secret =
        (Record) project(WatchedKind.of(ResourceKind.SECRET), "{data: {password: aGVsbG8=}}");
    assertThat(new String(EventCodec.encode(secret), UTF_8)).doesNotContain("aGVsbG8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ownerReferences: [{kind: VirtualMachinePool, name: web, controller: true}] | VirtualMachinePool web",
        "labels: {capk.cluster.x-k8s.io/kubevirt-machine-name: m1} | KubevirtMachine m1",
        "labels: {app: web} |"
      })
  void a_vm_names_the_controller_that_manages_it(String metadata, @Nullable String expected)
      throws Exception {
    GenericKubernetesResource vm =
        YAML.readValue(
            "metadata: {name: n, %s}".formatted(metadata), GenericKubernetesResource.class);

    var fact = (VirtualMachineFact) Projections.project(WatchedKind.VIRTUAL_MACHINE, vm);

    assertThat(Objects.requireNonNull(fact.definition()).managedBy()).isEqualTo(expected);
  }

  private static VirtualMachineDefinition definition(String vm) throws Exception {
    return Objects.requireNonNull(
        ((VirtualMachineFact) project(WatchedKind.VIRTUAL_MACHINE, vm)).definition());
  }

  @ParameterizedTest
  @MethodSource("io.siterecovery.watchers.core.WatchedKind#all")
  void an_object_with_nothing_in_it_is_still_a_fact_that_can_be_read_back(WatchedKind kind)
      throws Exception {
    Record fact = (Record) project(kind, "{}");
    assertThat(EventCodec.decode(EventType.of(fact).type(), EventCodec.encode(fact)))
        .isEqualTo(fact);
  }

  @Test
  void a_pvc_says_that_its_import_has_failed_without_quoting_the_source() throws Exception {
    GenericKubernetesResource pvc = object("spec: {}");
    pvc.getMetadata()
        .setAnnotations(
            Map.of(
                "cdi.kubevirt.io/storage.condition.running.reason", "Error",
                "cdi.kubevirt.io/storage.condition.running.message",
                    "cannot get https://images/?token=1"));

    assertThat(Projections.project(WatchedKind.PERSISTENT_VOLUME_CLAIM, pvc))
        .isInstanceOfSatisfying(
            PersistentVolumeClaimFact.class,
            fact ->
                assertThat(fact.meta().annotations())
                    .isEqualTo(
                        Map.of("cdi.kubevirt.io/storage.condition.running.reason", "Error")));
  }

  @Test
  void identity_and_our_own_annotations_are_included() throws Exception {
    var meta =
        EventCodec.tree((Record) project(WatchedKind.VIRTUAL_MACHINE, "spec: {}")).get("meta");
    assertThat(JSON.readTree(meta.toString()))
        .isEqualTo(
            JSON.readTree(
                YAML.readTree(
                        "{uid: u, resourceVersion: '7', generation: 3,"
                            + " createdAt: '2026-01-02T03:04:05Z',"
                            + " annotations:"
                            + " {siterecovery.trilio.io/claim: c}}")
                    .toString()));
  }

  @Test
  void a_change_of_version_alone_shows_only_where_we_write_with_it() throws Exception {
    assertThat(meta(WatchedKind.VIRTUAL_MACHINE)).isEqualTo("7");
    assertThat(meta(WatchedKind.FENCE)).isEqualTo("7");
    assertThat(meta(WatchedKind.of(ResourceKind.FAILOVER))).isEqualTo("7");
    assertThat(meta(WatchedKind.NODE)).isEmpty();
    assertThat(meta(WatchedKind.LAUNCHER_POD)).isEmpty();
  }

  @Test
  void a_pvc_fact_has_its_class_and_the_owner_of_its_state_in_the_older_format() throws Exception {
    GenericKubernetesResource claim = object("{}");
    claim.getMetadata().setName("persistent-state-for-win-1");
    claim
        .getMetadata()
        .setAnnotations(Map.of("volume.beta.kubernetes.io/storage-class", "linstor-geo"));
    var fact =
        EventCodec.tree((Record) Projections.project(WatchedKind.PERSISTENT_VOLUME_CLAIM, claim));
    assertThat(fact.path("stateOf").asText()).isEqualTo("win-1");
    assertThat(fact.path("storageClass").asText()).isEqualTo("linstor-geo");
    claim.getMetadata().setName("persistent-state-for-win-1-x7k2p");
    claim.getMetadata().setLabels(Map.of("persistent-state-for", "win-1"));
    assertThat(
            EventCodec.tree(
                    (Record) Projections.project(WatchedKind.PERSISTENT_VOLUME_CLAIM, claim))
                .path("stateOf")
                .asText())
        .isEqualTo("win-1");
  }

  @Test
  void a_vm_fact_lists_the_nodes_that_it_accepts() throws Exception {
    String vm = "{spec: {running: true, template: {spec: {nodeSelector: {zone: a}}}}}";
    assertThat(((VirtualMachineFact) project(WatchedKind.VIRTUAL_MACHINE, vm)).definition())
        .extracting("nodes")
        .isEqualTo(List.of("zone=a"));
  }

  @Test
  void a_vm_fact_lists_its_other_node_requirements() throws Exception {
    String vm =
        """
        spec:
          template:
            metadata: {labels: {app: db}}
            spec:
              affinity:
                podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                  [{topologyKey: zone, labelSelector: {matchLabels: {app: db}}}]}
                podAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                  [{topologyKey: zone, namespaces: [shop], labelSelector: {matchLabels: {app: web}}}]}
              nodeSelector: {cpu-feature.node.kubevirt.io/aes: "true"}
              tolerations:
              - {key: dedicated, value: db, effect: NoSchedule}
              - {key: gpu, operator: Exists}
              domain:
                cpu: {model: Haswell, cores: 4, sockets: 2, dedicatedCpuPlacement: true,
                  features: [{name: avx}, {name: mpx, policy: disable}]}
                features: {hyperv: {relaxed: {}, synic: {}, ipi: {enabled: false}}}
                memory: {guest: 2147483648}
                devices: {gpus: [{deviceName: nvidia.com/A10}, {deviceName: nvidia.com/A10}]}
        status:
          conditions:
          - {type: Ready, status: "False", message: not ready}
          - {type: PodScheduled, status: "False", message: "0/3 nodes are available"}
        """;
    var fact = (VirtualMachineFact) project(WatchedKind.VIRTUAL_MACHINE, vm);
    assertThat(fact.problem()).isEqualTo("0/3 nodes are available");
    assertThat(fact.definition())
        .extracting("host")
        .isEqualTo(
            new HostNeeds(
                List.of("aes", "Haswell", "avx", "hyperv/synic"),
                List.of("dedicated=db:NoSchedule", "gpu"),
                Map.of("cpu", 8000L, "memory", 2L << 30, "nvidia.com/A10", 2L),
                List.of("zone app=db"),
                List.of("shop app=web"),
                new PodSize(3520L << 20, 8000, 3520L << 20, 8000L),
                8));
  }

  @Test
  void a_vm_fact_lists_its_optional_dependencies() throws Exception {
    String vm =
        """
        spec:
          template:
            spec:
              domain: {devices: {disks: [{name: root, disk: {}}, {name: iso, cdrom: {}}]}}
              volumes:
              - {name: root, persistentVolumeClaim: {claimName: root}}
              - {name: iso, persistentVolumeClaim: {claimName: installer}}
              - {name: dump, memoryDump: {claimName: dump, hotpluggable: true}}
        """;
    assertThat(((VirtualMachineFact) project(WatchedKind.VIRTUAL_MACHINE, vm)).definition())
        .extracting("discs")
        .isEqualTo(List.of("installer", "dump"));
  }

  @Test
  void a_network_fact_names_its_device() throws Exception {
    GenericKubernetesResource network = object("{}");
    network
        .getMetadata()
        .setAnnotations(Map.of(ConfigurationFact.NETWORK_DEVICE, "intel.com/vf", "b", "x"));
    var fact =
        (ConfigurationFact)
            Projections.project(WatchedKind.of(ResourceKind.NETWORK_ATTACHMENT), network);
    assertThat(fact.meta().annotations())
        .isEqualTo(Map.of(ConfigurationFact.NETWORK_DEVICE, "intel.com/vf"));
  }

  @Test
  void a_node_fact_lists_its_resources() throws Exception {
    GenericKubernetesResource node =
        object(
            """
            status:
              allocatable: {cpu: 3920m, memory: 7Gi, pods: "110", nvidia.com/A10: "1",
                devices.kubevirt.io/kvm: 1k, hugepages-2Mi: "0"}
            """);
    node.getMetadata()
        .setLabels(
            Map.of(
                "cpu-model.node.kubevirt.io/Haswell", "true",
                "cpu-feature.node.kubevirt.io/avx", "true",
                "zone", "a"));
    var fact = (NodeFact) Projections.project(WatchedKind.NODE, node);
    assertThat(fact.processor()).isEqualTo("Haswell,avx");
    assertThat(fact.labels()).isEqualTo(Map.of("zone", "a"));
    assertThat(fact.allocatable())
        .isEqualTo(
            Map.of(
                "cpu", 3920L,
                "memory", 7L << 30,
                "nvidia.com/A10", 1L,
                "hugepages-2Mi", 0L));
  }

  @Test
  void a_node_fact_hides_the_disks_of_other_deployments() throws Exception {
    GenericKubernetesResource node = object("{}");
    node.getMetadata()
        .setAnnotations(Map.of("siterecovery.trilio.io/drbd-primaries", "pvc-of-others"));
    var fact = (NodeFact) Projections.project(WatchedKind.NODE, node);
    assertThat(fact.meta().annotations()).isEmpty();
  }

  @Test
  void a_launcher_pod_is_its_owners() throws Exception {
    GenericKubernetesResource pod = object("{}");
    pod.getMetadata().setLabels(Map.of("vm.kubevirt.io/name", "old"));
    assertThat(vm(pod)).isEqualTo("old");
    pod.getMetadata().getAnnotations().put("kubevirt.io/domain", "domain");
    assertThat(vm(pod)).isEqualTo("domain");
    pod.getMetadata()
        .setOwnerReferences(
            List.of(
                new io.fabric8.kubernetes.api.model.OwnerReferenceBuilder()
                    .withKind("VirtualMachineInstance")
                    .withName("owner")
                    .build()));
    assertThat(vm(pod)).isEqualTo("owner");
  }

  private static String vm(GenericKubernetesResource pod) {
    return EventCodec.tree((Record) Projections.project(WatchedKind.LAUNCHER_POD, pod))
        .get("vm")
        .asText();
  }

  private static String meta(WatchedKind kind) throws Exception {
    return EventCodec.tree((Record) project(kind, "{}")).at("/meta/resourceVersion").asText();
  }

  private static ClusterFact project(WatchedKind kind, String yaml) throws Exception {
    return Projections.project(kind, object(yaml));
  }

  private static GenericKubernetesResource object(String yaml) throws Exception {
    GenericKubernetesResource object = YAML.readValue(yaml, GenericKubernetesResource.class);
    object.setMetadata(
        YAML.readValue(
            """
            name: n
            namespace: ns
            uid: u
            resourceVersion: "7"
            generation: 3
            creationTimestamp: "2026-01-02T03:04:05Z"
            finalizers: [f]
            annotations: {siterecovery.trilio.io/claim: c, other: x}
            """,
            io.fabric8.kubernetes.api.model.ObjectMeta.class));
    return object;
  }
}
