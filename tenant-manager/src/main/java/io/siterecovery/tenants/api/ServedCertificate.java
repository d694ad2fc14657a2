package io.siterecovery.tenants.api;

import io.siterecovery.platform.Configuration.Certificate;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API's TLS certificate, which protects tokens and kubeconfigs in transit. Renewal replaces the
 * files, so they are reloaded periodically.
 */
record ServedCertificate(Certificate files) {

    private static final Logger LOG = LoggerFactory.getLogger(ServedCertificate.class);

    HttpServerOptions on(HttpServerOptions options) {
        return options.setSsl(true).setKeyCertOptions(read());
    }

    /**
     * Reads the files again. New connections use the new certificate. If that fails, the old one
     * stays in use.
     */
    Future<?> renew(HttpServer server) {
        return server.updateSSLOptions(new ServerSSLOptions().setKeyCertOptions(read()), true)
                .onFailure(
                        e ->
                                LOG.atWarn()
                                        .addKeyValue("file", files.chain())
                                        .addKeyValue("reason", e.getMessage())
                                        .log(
                                                "failed to reload the TLS certificate; still using the previous one"));
    }

    private PemKeyCertOptions read() {
        return new PemKeyCertOptions()
                .setCertPath(files.chain().toString())
                .setKeyPath(files.key().toString());
    }
}
