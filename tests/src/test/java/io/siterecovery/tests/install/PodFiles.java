package io.siterecovery.tests.install;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The volumes of pods, as a kubelet provides them. A mounted Secret follows its changes. */
final class PodFiles implements ResourceEventHandler<Secret> {

  /** A deadline for failures only. Node agents wait for their Secret during most of a playbook. */
  private static final long TIMEOUT_MINUTES = 40;

  private final KubernetesClient client;
  private final Path dir;

  PodFiles(KubernetesClient client, Path dir) {
    this.client = client;
    this.dir = dir;
    var _ = client.secrets().inAnyNamespace().inform(this);
  }

  /** Waits for the pod's Secrets, and returns the container tool's options for its volumes. */
  List<String> mounts(Pod pod) throws IOException {
    List<String> options = new ArrayList<>();
    if (!Boolean.FALSE.equals(pod.getSpec().getAutomountServiceAccountToken())) {
      options.add(
          "--volume=%s:/var/run/secrets/kubernetes.io/serviceaccount:ro".formatted(account(pod)));
    }
    for (VolumeMount mount : pod.getSpec().getContainers().getFirst().getVolumeMounts()) {
      Volume volume =
          pod.getSpec().getVolumes().stream()
              .filter(one -> one.getName().equals(mount.getName()))
              .findFirst()
              .orElseThrow();
      if (volume.getEmptyDir() != null) {
        options.add("--tmpfs=" + mount.getMountPath() + ":exec,mode=1777");
      } else if (volume.getSecret() != null) {
        Path files = write(secret(pod, volume.getSecret().getSecretName()));
        options.add("--volume=" + files + ":" + mount.getMountPath() + ":ro");
      } else if (volume.getConfigMap() != null
          && volume.getConfigMap().getName().equals("kube-root-ca.crt")) {
        options.add("--volume=" + authority(pod) + ":" + mount.getMountPath() + ":ro");
      }
    }
    return options;
  }

  Secret secret(Pod pod, String name) {
    return client
        .secrets()
        .inNamespace(pod.getMetadata().getNamespace())
        .withName(name)
        .waitUntilCondition(Objects::nonNull, TIMEOUT_MINUTES, TimeUnit.MINUTES);
  }

  private Path authority(Pod pod) throws IOException {
    Path folder = Files.createDirectories(dir.resolve(pod.getMetadata().getName()));
    Files.write(
        folder.resolve("ca.crt"),
        Base64.getDecoder().decode(client.getConfiguration().getCaCertData()));
    return folder;
  }

  private Path account(Pod pod) throws IOException {
    String token =
        client
            .serviceAccounts()
            .inNamespace(pod.getMetadata().getNamespace())
            .withName(pod.getSpec().getServiceAccountName())
            .tokenRequest(
                new TokenRequestBuilder()
                    .withNewSpec()
                    .withExpirationSeconds(3600L)
                    .withNewBoundObjectRef()
                    .withApiVersion("v1")
                    .withKind("Pod")
                    .withName(pod.getMetadata().getName())
                    .withUid(pod.getMetadata().getUid())
                    .endBoundObjectRef()
                    .endSpec()
                    .build())
            .getStatus()
            .getToken();
    Path folder = authority(pod);
    Files.writeString(folder.resolve("token"), token);
    return folder;
  }

  private Path folder(Secret secret) {
    return dir.resolve(
        "secret-" + secret.getMetadata().getNamespace() + "." + secret.getMetadata().getName());
  }

  private synchronized Path write(Secret secret) throws IOException {
    Path folder = Files.createDirectories(folder(secret));
    for (Map.Entry<String, String> entry : secret.getData().entrySet()) {
      Path next = Files.write(dir.resolve("next"), Base64.getDecoder().decode(entry.getValue()));
      Files.move(next, folder.resolve(entry.getKey()), StandardCopyOption.ATOMIC_MOVE);
    }
    return folder;
  }

  @Override
  public void onAdd(Secret secret) {
    try {
      if (Files.exists(folder(secret))) {
        write(secret);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void onUpdate(Secret old, Secret secret) {
    onAdd(secret);
  }

  @Override
  public void onDelete(Secret secret, boolean unknown) {}
}
