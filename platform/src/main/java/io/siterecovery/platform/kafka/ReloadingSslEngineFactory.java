package io.siterecovery.platform.kafka;

import io.siterecovery.events.KafkaLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the client certificate and the brokers' CA from their files for each new connection.
 * Kafka's client would otherwise keep the initial ones, and lose access when they expire.
 */
public final class ReloadingSslEngineFactory extends DefaultSslEngineFactory {

  /** The setting with the folder of the client's certificate and key. */
  static final String FOLDER = "site.recovery.certificate.folder";

  /** The setting with the file of the brokers' authorities. */
  static final String AUTHORITY = "site.recovery.authority.file";

  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslEngineFactory.class);

  private Map<String, Object> settings = Map.of();

  /** The certificates that were tried last. Unusable ones are not tried again. */
  private Map<String, Password> used = Map.of();

  @Override
  public void configure(Map<String, ?> configured) {
    settings = new HashMap<>(configured);
    try {
      use(present());
    } catch (IOException e) {
      throw new KafkaException(e.getMessage(), e);
    }
  }

  @Override
  public SSLEngine createClientSslEngine(String host, int port, String identification) {
    try {
      Map<String, Password> present = present();
      if (!present.equals(used)) {
        use(present);
        LOG.atInfo().log("reloaded the Kafka TLS certificates");
      }
    } catch (IOException | KafkaException e) {
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("failed to reload the Kafka TLS certificates; still using the previous ones");
    }
    return super.createClientSslEngine(host, port, identification);
  }

  private void use(Map<String, Password> certificates) {
    used = certificates;
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(certificates);
    super.configure(all);
  }

  private Map<String, Password> present() throws IOException {
    Map<String, String> login = new HashMap<>();
    if (settings.get(FOLDER) instanceof String folder) {
      login.putAll(KafkaLogin.read(Path.of(folder)));
      login.remove(KafkaLogin.AUTHORITY);
    }
    if (settings.get(AUTHORITY) instanceof String file) {
      login.put(KafkaLogin.AUTHORITY, KafkaLogin.text(Path.of(file)));
    }
    Map<String, Password> certificates = new HashMap<>();
    Map.of(
            KafkaLogin.CERTIFICATE, "ssl.keystore.certificate.chain",
            KafkaLogin.KEY, "ssl.keystore.key",
            KafkaLogin.AUTHORITY, "ssl.truststore.certificates")
        .forEach((entry, setting) -> {
          if (login.containsKey(entry)) {
            certificates.put(setting, new Password(login.get(entry)));
          }
        });
    return certificates;
  }
}
