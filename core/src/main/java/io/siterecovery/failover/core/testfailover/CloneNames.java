package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.TestFailoverSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/** Names the copies of a namespace's objects, so that several namespaces fit into one test. */
public record CloneNames(String suffix) {

  public static final String DEFAULT_NAMESPACE = TestFailoverSpec.DEFAULT_NAMESPACE;
  public static final CloneNames UNCHANGED = new CloneNames("");

  /** The name of a VM becomes the value of a label. */
  private static final int MAX_LENGTH = 63;

  /** The fields of a volume that name an object of the VM's namespace. */
  private static final List<String> OF_VOLUMES =
      List.of(
          "/persistentVolumeClaim/claimName",
          "/ephemeral/persistentVolumeClaim/claimName",
          "/dataVolume/name",
          "/secret/secretName",
          "/configMap/name",
          "/sysprep/secret/name",
          "/sysprep/configMap/name",
          "/cloudInitNoCloud/secretRef/name",
          "/cloudInitNoCloud/networkDataSecretRef/name",
          "/cloudInitConfigDrive/secretRef/name",
          "/cloudInitConfigDrive/networkDataSecretRef/name",
          "/containerDisk/imagePullSecret");

  /** Names that differ from those of other namespaces. */
  public static CloneNames apart(String namespace) {
    return new CloneNames(digest(namespace));
  }

  private static String digest(String text) {
    return "-"
        + UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString().substring(0, 6);
  }

  public String of(String name) {
    if (suffix.isEmpty() || name.length() + suffix.length() <= MAX_LENGTH) {
      return name + suffix;
    }
    String end = digest(name) + suffix;
    return name.substring(0, MAX_LENGTH - end.length()).replaceFirst("\\.$", "") + end;
  }

  /** Renames the copy of a VM and what it refers to. The guest keeps its host name. */
  public void rename(ObjectNode vm) {
    if (suffix.isEmpty()) {
      return;
    }
    ObjectNode guest = vm.withObject("/spec/template/spec");
    if (!guest.has("hostname")) {
      String host = vm.at("/metadata/name").asText().split("\\.", 2)[0];
      guest.put("hostname", host.substring(0, Math.min(MAX_LENGTH, host.length())));
    }
    rename(vm, "/metadata/name");
    rename(guest, "/domain/firmware/kernelBoot/container/imagePullSecret");
    renameAccount(guest);
    for (JsonNode volume : guest.path("volumes")) {
      OF_VOLUMES.forEach(field -> rename(volume, field));
      renameAccount(volume.path("serviceAccount"));
    }
    for (JsonNode credential : guest.path("accessCredentials")) {
      rename(credential, "/sshPublicKey/source/secret/secretName");
      rename(credential, "/userPassword/source/secret/secretName");
    }
    for (String field : List.of("/spec/instancetype", "/spec/preference")) {
      String kind = vm.at(field).path("kind").asText();
      if (!kind.isEmpty() && !kind.matches("(?i).*cluster.*")) {
        rename(vm, field + "/name");
      }
      rename(vm, field + "/revisionName");
    }
  }

  /** Every namespace has the ServiceAccount {@code default}, which is not copied. */
  private void renameAccount(JsonNode holder) {
    if (!holder.path("serviceAccountName").asText().equals("default")) {
      rename(holder, "/serviceAccountName");
    }
  }

  private void rename(JsonNode root, String pointer) {
    int slash = pointer.lastIndexOf('/');
    String name = root.at(pointer).asText();
    if (!name.isEmpty() && root.at(pointer.substring(0, slash)) instanceof ObjectNode holder) {
      holder.put(pointer.substring(slash + 1), of(name));
    }
  }
}
