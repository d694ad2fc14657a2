package io.siterecovery.platform.https;

import io.siterecovery.platform.Configuration.Certificate;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's TLS certificate, which protects tokens and kubeconfigs in transit. Renewal replaces
 * the files, so they are reloaded periodically.
 */
public record ServedCertificate(Certificate files) {

  private static final Logger LOG = LoggerFactory.getLogger(ServedCertificate.class);

  /** Certificates are renewed days before they expire. */
  private static final Duration RELOAD_INTERVAL = Duration.ofHours(1);

  public HttpServerOptions on(HttpServerOptions options) {
    return options.setSsl(true).setKeyCertOptions(read());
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
        .updateSSLOptions(new ServerSSLOptions().setKeyCertOptions(read()), true)
        .onFailure(
            e ->
                LOG.atWarn()
                    .addKeyValue("file", files.chain())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to reload the TLS certificate; still using the previous one"));
  }

  private PemKeyCertOptions read() {
    return new PemKeyCertOptions()
        .setCertPath(files.chain().toString())
        .setKeyPath(files.key().toString());
  }
}
