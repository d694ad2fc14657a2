package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.common.Pem;
import io.siterecovery.platform.Kubeconfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;

/** Reads how the platform itself reaches the quorum cluster. */
public final class QuorumAccess {

  /**
   * Reads a kubeconfig, or the folder of a pod's ServiceAccount.
   *
   * @param environment names the API server if the path is such a folder
   */
  public static Kubeconfig read(Path path, Map<String, String> environment)
      throws IOException, Kubeconfig.Refused {
    return Files.isDirectory(path)
        ? ofPod(path, environment)
        : KubeconfigReader.read(Files.readAllBytes(path));
  }

  private static Kubeconfig ofPod(Path account, Map<String, String> environment)
      throws IOException, Kubeconfig.Refused {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    if (host.isEmpty()) {
      throw new Kubeconfig.Refused(
          account
              + " is a directory, but this process is not running in a Pod; specify a kubeconfig file");
    }
    String authority = Files.readString(account.resolve("ca.crt"));
    try {
      Pem.certificates(authority);
    } catch (GeneralSecurityException e) {
      throw new Kubeconfig.Refused(account.resolve("ca.crt") + " is not a PEM certificate");
    }
    return new Kubeconfig(
        URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port),
        authority,
        new Kubeconfig.Credential.TokenFile(account.resolve("token")));
  }

  private QuorumAccess() {}
}
