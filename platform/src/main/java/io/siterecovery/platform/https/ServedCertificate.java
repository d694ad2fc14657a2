package io.siterecovery.platform.https;

import io.siterecovery.platform.Configuration.Certificate;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's TLS certificate, which protects tokens and kubeconfigs in transit. Renewal replaces
 * the files, so they are reloaded periodically.
 *
 * @param named other certificates, each for the clients that ask for one server name
 */
public record ServedCertificate(Certificate files, Map<String, KeyCertOptions> named) {

  private static final Logger LOG = LoggerFactory.getLogger(ServedCertificate.class);

  /** Certificates are renewed days before they expire. */
  private static final Duration RELOAD_INTERVAL = Duration.ofHours(1);

  public ServedCertificate(Certificate files) {
    this(files, Map.of());
  }

  public HttpServerOptions on(HttpServerOptions options) {
    return options.setSsl(true).setSni(!named.isEmpty()).setKeyCertOptions(read());
  }

  public void reloadPeriodically(Vertx vertx, HttpServer server) {
    vertx.setPeriodic(RELOAD_INTERVAL.toMillis(), _ -> renew(server));
  }

  /**
   * Reads the files again. New connections use the new certificate. If that fails, the old one
   * stays in use.
   */
  Future<?> renew(HttpServer server) {
    return server
        .updateSSLOptions(
            new ServerSSLOptions().setSni(!named.isEmpty()).setKeyCertOptions(read()), true)
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("file", files.chain())
                .addKeyValue("reason", e.getMessage())
                .log("failed to reload the TLS certificate; still using the previous one"));
  }

  private KeyCertOptions read() {
    return new ByName(
        new PemKeyCertOptions()
            .setCertPath(files.chain().toString())
            .setKeyPath(files.key().toString()),
        named);
  }

  /** With all certificates in one store, Vert.x would give any of them to the other clients. */
  private record ByName(KeyCertOptions usual, Map<String, KeyCertOptions> named)
      implements KeyCertOptions {

    @Override
    public KeyCertOptions copy() {
      return this;
    }

    @Override
    public KeyManagerFactory getKeyManagerFactory(Vertx vertx) throws Exception {
      return usual.getKeyManagerFactory(vertx);
    }

    @Override
    public Function<String, KeyManagerFactory> keyManagerFactoryMapper(Vertx vertx)
        throws Exception {
      Map<String, KeyManagerFactory> keys = new HashMap<>();
      for (Map.Entry<String, KeyCertOptions> one : named.entrySet()) {
        keys.put(one.getKey(), one.getValue().getKeyManagerFactory(vertx));
      }
      KeyManagerFactory otherwise = getKeyManagerFactory(vertx);
      return name -> keys.getOrDefault(name, otherwise);
    }
  }
}
