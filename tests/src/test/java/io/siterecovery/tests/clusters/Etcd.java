package io.siterecovery.tests.clusters;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.stream.Stream;

/** The addresses of an etcd with one member, and the options that name them. */
record Etcd(String clients, String peers) {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ObjectMapper JSON = new ObjectMapper();

  static Etcd on(int clientPort, int peerPort) {
    return new Etcd("http://127.0.0.1:" + clientPort, "http://127.0.0.1:" + peerPort);
  }

  List<String> serve(String data) {
    return member(
        data,
        "--listen-client-urls=" + clients,
        "--advertise-client-urls=" + clients,
        "--listen-peer-urls=" + peers,
        // This etcd cannot be asked for progress, for which new watches of Kubernetes 1.34
        // wait.
        "--experimental-watch-progress-notify-interval=500ms");
  }

  List<String> save(String snapshot) {
    return List.of("--endpoints=" + clients, "snapshot", "save", snapshot);
  }

  List<String> restore(String snapshot, String data) {
    return member(data, "snapshot", "restore", snapshot);
  }

  private List<String> member(String data, String... first) {
    return Stream.concat(
            Stream.of(first),
            Stream.of(
                "--data-dir=" + data,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers))
        .toList();
  }

  /** Writes a key that Kubernetes does not use. Returns the new revision. */
  long nextRevision() throws IOException, InterruptedException {
    HttpRequest put =
        HttpRequest.newBuilder(URI.create(clients + "/v3/kv/put"))
            .POST(BodyPublishers.ofString("{\"key\": \"YnVtcA==\"}"))
            .build();
    String response = HTTP.send(put, BodyHandlers.ofString()).body();
    long revision = JSON.readTree(response).at("/header/revision").asLong();
    if (revision == 0) {
      throw new IOException(response);
    }
    return revision;
  }
}
