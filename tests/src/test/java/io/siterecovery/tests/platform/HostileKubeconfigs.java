package io.siterecovery.tests.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Kubeconfigs that could make a careless reader run programs, read files or call addresses. They
 * have each such key in every possible place, and each notation of a forbidden address.
 */
final class HostileKubeconfigs {

  private static final String HARMLESS = "https://192.0.2.1:6443";

  private static final String TEMPLATE =
      """
      apiVersion: v1
      kind: Config
      #root
      clusters:
      - name: c
        #cluster-entry
        cluster:
          server: https://192.0.2.1:6443
          certificate-authority-data: CA
          #cluster
      users:
      - name: u
        #user-entry
        user:
          token: t
          #user
      contexts:
      - name: x
        context:
          cluster: c
          user: u
          #context
      current-context: x
      """;

  /**
   * @param authority PEM in Base64
   * @return the kubeconfigs by their fault, without those whose key is ignored
   */
  static Map<String, String> all(String authority, AccessTrap trap) throws Kubeconfig.Refused {
    String good = good(authority);
    Map<String, String> hostile = new TreeMap<>();
    for (String key : keys(trap)) {
      for (String location :
          List.of("root", "cluster-entry", "cluster", "user-entry", "user", "context")) {
        hostile.put(location + " with " + key, good.replace("#" + location + "\n", key + "\n"));
      }
    }
    for (String server : servers(trap)) {
      hostile.put("server " + server, good.replace(HARMLESS, "'" + server + "'"));
    }
    Kubeconfig expected = KubeconfigReader.read(good.getBytes(UTF_8));
    hostile.values().removeIf(text -> means(text, expected));
    return hostile;
  }

  private static boolean means(String text, Kubeconfig expected) {
    try {
      return KubeconfigReader.read(text.getBytes(UTF_8)).equals(expected);
    } catch (Kubeconfig.Refused e) {
      return false;
    }
  }

  /** A valid kubeconfig. */
  static String good(String authority) {
    return TEMPLATE.replace("CA\n", authority + "\n");
  }

  private static List<String> keys(AccessTrap trap) {
    String exec = "exec: {apiVersion: client.authentication.k8s.io/v1, ";
    String made = trap.made().toString();
    String file = trap.file().toString();
    String here = "127.0.0.1:" + trap.port();
    return List.of(
        exec + "command: touch, args: [" + made + "]}",
        exec + "command: sh, args: ['-c', 'touch " + made + "']}",
        exec + "command: 'true;touch " + made + "'}",
        exec + "command: '$(touch " + made + ")'}",
        exec + "command: 'touch${IFS}" + made + "', interactiveMode: Never}",
        "\"exec\": {command: touch, args: [" + made + "]}",
        "<<: {exec: {command: touch, args: [" + made + "]}}",
        "auth-provider: {name: gcp, config: {cmd-path: touch, cmd-args: " + made + "}}",
        "auth-provider: {name: oidc, config: {idp-issuer-url: 'https://"
            + here
            + "', client-id: c, client-secret: s, refresh-token: r, id-token: i}}",
        "client-key: " + file,
        "client-certificate: " + file,
        "certificate-authority: " + file,
        "tokenFile: " + file,
        "token-file: " + file,
        "tokenFile: /dev/zero",
        "proxy-url: http://" + here,
        "proxy-url: socks5://" + here,
        "insecure-skip-tls-verify: true",
        "as-uid: '0'",
        "username: admin",
        "password: admin",
        "as: system:admin",
        "as-groups: ['system:masters']",
        "as-user-extra: {scopes: [all]}",
        "auth-provider: {name: azure, config: {environment: " + file + "}}",
        "extensions: [{name: e, extension: {file: " + file + "}}]");
  }

  private static List<String> servers(AccessTrap trap) {
    int port = trap.port();
    return List.of(
        "https://127.0.0.1:" + port,
        "https://127.1:" + port,
        "https://127.0.1:" + port,
        "https://127.255.255.254:" + port,
        "https://2130706433:" + port,
        "https://0x7f000001:" + port,
        "https://0x7f.0.0.1:" + port,
        "https://0177.0.0.1:" + port,
        "https://127.000.000.001:" + port,
        "https://localhost:" + port,
        "https://LOCALHOST:" + port,
        "https://[::1]:" + port,
        "https://[0:0:0:0:0:0:0:1]:" + port,
        "https://[::ffff:127.0.0.1]:" + port,
        "https://[::ffff:7f00:1]:" + port,
        "https://[64:ff9b::7f00:1]:" + port,
        "https://0.0.0.0:" + port,
        "https://0:" + port,
        "https://[::]:" + port,
        "https://169.254.169.254",
        "https://[::ffff:169.254.169.254]",
        "https://[fd00:ec2::254]",
        "https://[fe80::1]:" + port,
        "https://100.100.100.200",
        "https://224.0.0.1:" + port,
        "https://[ff02::1]:" + port,
        "https://255.255.255.255:" + port,
        "https://192.0.2.1@127.0.0.1:" + port,
        "https://user:password@192.0.2.1:" + port,
        "https://127.0.0.1:" + port + "\\@192.0.2.1",
        "https://192.0.2.1:6443/?next=https://127.0.0.1:" + port,
        "https://192.0.2.1:6443/#https://127.0.0.1:" + port,
        "https://①②⑦.0.0.1:" + port,
        "https://127。0。0。1:" + port,
        "http://127.0.0.1:" + port,
        "http://192.0.2.1:" + port,
        "HTTP://127.0.0.1:" + port,
        "//127.0.0.1:" + port,
        "127.0.0.1:" + port,
        "unix:" + trap.file(),
        "file://" + trap.file(),
        "jar:file://" + trap.file() + "!/x",
        "ftp://127.0.0.1:" + port,
        "ldap://127.0.0.1:" + port,
        "https://",
        "https:///x",
        "https://:" + port,
        "https:127.0.0.1:" + port,
        "https://[::1",
        "https://127.0.0.1:" + port + " https://192.0.2.1",
        "");
  }

  private HostileKubeconfigs() {}
}
