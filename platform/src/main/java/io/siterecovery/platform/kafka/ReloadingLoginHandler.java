package io.siterecovery.platform.kafka;

import io.siterecovery.events.KafkaLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Reloads the user name and password for each broker login. Kafka's client would otherwise keep the
 * initial ones, and lose access when the password is rotated.
 */
public final class ReloadingLoginHandler implements AuthenticateCallbackHandler {

  /** The setting with the folder of the files. */
  static final String FOLDER = "site.recovery.login.folder";

  private Path folder = Path.of("");

  /** The login with which the client was opened. It replaces files that do not exist. */
  private Map<String, ?> first = Map.of();

  @Override
  public void configure(
      Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> modules) {
    folder = Path.of(String.valueOf(settings.get(FOLDER)));
    first = modules.getFirst().getOptions();
  }

  @Override
  public void handle(Callback[] callbacks) throws IOException {
    Map<String, String> login = KafkaLogin.read(folder);
    for (Callback callback : callbacks) {
      switch (callback) {
        case NameCallback name ->
            name.setName(
                login.getOrDefault(KafkaLogin.USER, String.valueOf(first.get("username"))));
        case PasswordCallback password ->
            password.setPassword(
                login
                    .getOrDefault(KafkaLogin.PASSWORD, String.valueOf(first.get("password")))
                    .toCharArray());
        default -> {
          // SCRAM extensions, which we do not use.
        }
      }
    }
  }

  @Override
  public void close() {}
}
