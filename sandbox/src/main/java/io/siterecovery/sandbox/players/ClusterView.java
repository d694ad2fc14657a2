package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The simulators' view of one cluster, with a watch for each kind. */
final class ClusterView implements AutoCloseable {

  /** Receives the key of each changed object. */
  interface Changes {
    void virtualMachine(HasMetadata vmOrVmi);

    void migration(GenericKubernetesResource migration);

    void launcherPod(Pod pod);

    void otherPod(Pod pod);

    void claim(PersistentVolumeClaim claim);

    void volume(PersistentVolume volume);

    void attachment(VolumeAttachment attachment);

    void node(Node node);

    void job(Job job);

    void service(Service service);
  }

  private static final String VM = "vm ";
  private static final String NODE = "node ";
  private static final String CLAIM = "claim ";
  private static final String VOLUME = "volume ";

  final InformerCache<GenericKubernetesResource> vms;
  final InformerCache<GenericKubernetesResource> vmis;
  final InformerCache<GenericKubernetesResource> migrations;
  final InformerCache<Pod> pods;
  final InformerCache<Pod> otherPods;
  final InformerCache<PersistentVolumeClaim> claims;
  final InformerCache<PersistentVolume> volumes;
  final InformerCache<VolumeAttachment> attachments;
  final InformerCache<Node> nodes;
  final InformerCache<Job> jobs;
  final InformerCache<Service> services;

  ClusterView(KubernetesClient client, Changes changes) {
    vms =
        new InformerCache<>(
            () ->
                client.genericKubernetesResources(KubeVirt.VM).inAnyNamespace().runnableInformer(0),
            changes::virtualMachine);
    vmis =
        new InformerCache<>(
            () ->
                client
                    .genericKubernetesResources(KubeVirt.VMI)
                    .inAnyNamespace()
                    .runnableInformer(0),
            changes::virtualMachine);
    migrations =
        new InformerCache<>(
            () ->
                client
                    .genericKubernetesResources(KubeVirt.MIGRATION)
                    .inAnyNamespace()
                    .runnableInformer(0),
            changes::migration);
    pods =
        new InformerCache<>(
            () ->
                client
                    .pods()
                    .inAnyNamespace()
                    .withLabel(KubeVirt.LAUNCHER_LABEL, KubeVirt.LAUNCHER)
                    .runnableInformer(0),
            changes::launcherPod,
            ClusterView::tags);
    otherPods =
        new InformerCache<>(
            () ->
                client
                    .pods()
                    .inAnyNamespace()
                    .withoutLabel(KubeVirt.LAUNCHER_LABEL, KubeVirt.LAUNCHER)
                    .runnableInformer(0),
            changes::otherPod);
    claims =
        new InformerCache<>(
            () -> client.persistentVolumeClaims().inAnyNamespace().runnableInformer(0),
            changes::claim);
    volumes =
        new InformerCache<>(() -> client.persistentVolumes().runnableInformer(0), changes::volume);
    attachments =
        new InformerCache<>(
            () -> client.storage().v1().volumeAttachments().runnableInformer(0),
            changes::attachment,
            ClusterView::tags);
    nodes = new InformerCache<>(() -> client.nodes().runnableInformer(0), changes::node);
    jobs =
        new InformerCache<>(
            () -> client.batch().v1().jobs().inAnyNamespace().runnableInformer(0), changes::job);
    services =
        new InformerCache<>(
            () -> client.services().inAnyNamespace().runnableInformer(0),
            changes::service,
            service -> List.of(service.getMetadata().getNamespace()));
  }

  /**
   * Completes when every kind was listed once, which may take as long as an outage of the API
   * server.
   */
  CompletableFuture<Void> start() {
    return CompletableFuture.allOf(
        all().map(k -> k.start().toCompletableFuture()).toArray(CompletableFuture<?>[]::new));
  }

  void restart() {
    all().forEach(InformerCache::restart);
  }

  void forgetOld() {
    all().forEach(InformerCache::forgetOld);
  }

  List<Pod> launcherPods(String namespace, String vm) {
    return pods.tagged(VM + new VmKey(namespace, vm));
  }

  List<Pod> launcherPodsUsing(String namespace, String claim) {
    return pods.tagged(CLAIM + namespace + "/" + claim);
  }

  List<Pod> launcherPodsOn(String node) {
    return pods.tagged(NODE + node);
  }

  List<VolumeAttachment> attachmentsOf(VmKey vm) {
    return attachments.tagged(VM + vm);
  }

  List<VolumeAttachment> attachmentsOfVolume(String volume) {
    return attachments.tagged(VOLUME + volume);
  }

  private static List<String> tags(Pod pod) {
    String vm = pod.getMetadata().getLabels().getOrDefault(KubeVirt.VM_LABEL, "");
    String namespace = pod.getMetadata().getNamespace();
    Stream<String> claims =
        Stream.ofNullable(pod.getSpec())
            .flatMap(spec -> spec.getVolumes().stream())
            .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
            .map(source -> CLAIM + namespace + "/" + source.getClaimName());
    return Stream.concat(
            claims,
            Stream.of(
                VM + new VmKey(namespace, vm),
                NODE + (pod.getSpec() == null ? "" : pod.getSpec().getNodeName())))
        .toList();
  }

  private static List<String> tags(VolumeAttachment attachment) {
    return List.of(
        VM + VolumeAttacher.vmOf(attachment).map(VmKey::toString).orElse(""),
        VOLUME + attachment.getSpec().getSource().getPersistentVolumeName());
  }

  @Override
  public void close() {
    all().forEach(InformerCache::close);
  }

  private Stream<InformerCache<?>> all() {
    return Stream.of(
        vms,
        vmis,
        migrations,
        pods,
        otherPods,
        claims,
        volumes,
        attachments,
        nodes,
        jobs,
        services);
  }
}
