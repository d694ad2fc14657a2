package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/**
 * Follows the references from Piraeus' resources to their Secrets, as the operator does, and lets
 * OpenSSL verify each connection.
 *
 * @param clusters the sites, and then the quorum cluster
 */
record LinstorTls(HelmCli shell, List<String> clusters) {

  void assertThatAllPartsTrustEachOther(String host) throws Exception {
    String quorum = clusters.getLast();
    String api = secret(quorum, "linstorclusters", "apiTLS.apiSecretName");
    String client = secret(quorum, "linstorclusters", "apiTLS.clientSecretName");
    String controller = secret(quorum, "linstorclusters", "internalTLS.secretName");
    verify(api, client, "sslserver -verify_hostname linstor-controller");
    verify(api, client, "sslserver -verify_hostname linstor-controller.piraeus-datastore.svc");
    verify(client, api, "sslclient");
    assertThat(get(quorum, "service/linstor-controller-external", ".spec.ports[*].port"))
        .isEqualTo("3371");
    assertThat(get(quorum, "networkpolicies", "..port")).isEqualTo("3371");

    String check = host.matches("[0-9.]+") ? "-verify_ip " : "-verify_hostname ";
    for (String site : clusters.subList(0, clusters.size() - 1)) {
      assertThat(get(site, "linstorclusters", "..url")).isEqualTo("https://" + host + ":3371");
      assertThat(get(site, "secrets", "..name")).doesNotContain("api", "controller");
      for (String user : List.of("client", "csiController", "csiNode")) {
        String own = secret(site, "linstorclusters", "apiTLS." + user + "SecretName");
        verify(api, own, "sslserver " + check + host);
        verify(own, api, "sslclient");
      }
    }
    for (String cluster : clusters) {
      if (get(cluster, "linstorclusters", "..patches").isEmpty()) {
        String own = secret(cluster, "linstorsatelliteconfigurations", "internalTLS.secretName");
        verify(own, controller, "sslserver");
        verify(controller, own, "sslclient");
      }
    }
  }

  /** Leaves what the manifests installed before they had TLS. */
  void remove() throws Exception {
    for (String cluster : clusters) {
      shell.type(
          """
          %1$s delete secrets,networkpolicies --all
          for object in $(%1$s get linstorclusters,linstorsatelliteconfigurations -o name); do
            %1$s patch $object --type=merge -p 'spec: {apiTLS: null, internalTLS: null}'
          done
          %1$s patch %2$s
          """
              .formatted(
                  kubectl(cluster),
                  cluster.equals(clusters.getLast())
                      ? "service linstor-controller-external --type=merge -p 'spec: {ports: [{name: api, port: 3370}]}'"
                      : "linstorcluster linstorcluster --type=merge -p 'spec: {externalController: {url: \"http://old:3370\"}}'"));
    }
  }

  /** Returns the start of a command that reads the Secret. */
  private String secret(String cluster, String kind, String field) throws Exception {
    String name = get(cluster, kind, ".items[*].spec." + field);
    assertThat(get(cluster, "secret/" + name, ".type")).isEqualTo("kubernetes.io/tls");
    return kubectl(cluster) + " get secret " + name;
  }

  private void verify(String shown, String trusting, String purpose) throws Exception {
    shell.type(
        "openssl verify -x509_strict -CAfile <(%s) -purpose %s <(%s)"
            .formatted(file(trusting, "ca"), purpose, file(shown, "tls")));
  }

  private static String file(String secret, String name) {
    return secret + " -o 'jsonpath={.data." + name + "\\.crt}' | base64 -d";
  }

  private String get(String cluster, String object, String path) throws Exception {
    return shell.type(kubectl(cluster) + " get " + object + " -o 'jsonpath={" + path + "}'");
  }

  private static String kubectl(String cluster) {
    return "kubectl --kubeconfig ~/.kube/config-" + cluster + " -n piraeus-datastore";
  }
}
