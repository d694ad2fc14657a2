package io.siterecovery.platform.kubernetes.kubeconfig;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Serializes only the parts of a kubeconfig that are used. Users' files often hold credentials for
 * other clusters, which must not be stored.
 */
public final class KubeconfigWriter {

  private static final String NAME = "site-recovery";

  /** A kubeconfig with one context, as JSON, which is YAML too. */
  public static SecretText write(Kubeconfig kubeconfig) {
    ObjectNode root = KubernetesJson.mapper().createObjectNode();
    root.put("apiVersion", "v1").put("kind", "Config").put("current-context", NAME);
    ObjectNode cluster = entry(root, "clusters", "cluster");
    cluster.put("server", kubeconfig.server().toString());
    if (!kubeconfig.certificateAuthority().isEmpty()) {
      cluster.put("certificate-authority-data", base64(kubeconfig.certificateAuthority()));
    }
    if (kubeconfig.serverName() != null) {
      cluster.put("tls-server-name", kubeconfig.serverName());
    }
    ObjectNode user = entry(root, "users", "user");
    SecretText token = kubeconfig.credential().bearer();
    if (token != null) {
      user.put("token", token.text());
    }
    if (kubeconfig.credential() instanceof Kubeconfig.Credential.ClientCertificate own) {
      user.put("client-certificate-data", base64(own.certificate()));
      user.put("client-key-data", base64(own.key().text()));
    }
    entry(root, "contexts", "context").put("cluster", NAME).put("user", NAME);
    return SecretText.of(root.toString());
  }

  private static ObjectNode entry(ObjectNode root, String list, String key) {
    return root.putArray(list).addObject().put("name", NAME).putObject(key);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private KubeconfigWriter() {}
}
