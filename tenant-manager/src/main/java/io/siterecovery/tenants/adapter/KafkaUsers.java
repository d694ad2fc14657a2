package io.siterecovery.tenants.adapter;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAdminCalls.Feature;
import io.siterecovery.tenants.core.KafkaCredential;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages Kafka users. The tenant-manager creates SCRAM users. An administrator creates any other
 * kind and stores the credentials in the Secrets.
 *
 * <p>A user is never deleted. If a broker starts before its first metadata snapshot with SCRAM
 * users, it replays their changes in hash order, and drops them all if a deletion comes first
 * ({@code ScramDelta.apply}). A user is disabled instead: it gets a random password that is stored
 * nowhere. It then counts as absent, so a new owner of its name gets a password of its own.
 */
public final class KafkaUsers {

  /** Marks a disabled user. The iteration count is all that Kafka reveals about a password. */
  public static final int DISABLED_ITERATIONS = 4_099;

  private static final Logger LOG = LoggerFactory.getLogger(KafkaUsers.class);
  private static final int SCRAM_ITERATIONS = 8_192;
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

  private final Admin admin;
  private final KafkaAdminCalls calls;
  private final Configuration.Kafka connection;
  private final DeletionEvents deletions;

  /**
   * Whether the users we create can authenticate. Some managed services accept new SCRAM users but
   * only authenticate their own, which the first login reveals.
   */
  private enum CreatedUserLogin {
    UNTRIED,
    LET_IN,
    REFUSED
  }

  private volatile CreatedUserLogin ours = CreatedUserLogin.UNTRIED;

  KafkaUsers(
      Admin admin,
      KafkaAdminCalls calls,
      Configuration.Kafka connection,
      DeletionEvents deletions) {
    this.deletions = deletions;
    this.admin = admin;
    this.calls = calls;
    this.connection = connection;
  }

  /**
   * Whether users with this kind of credential can be created. True until the brokers reject one.
   */
  public boolean canCreate(KafkaCredential credential) {
    return mechanism(credential) != ScramMechanism.UNKNOWN
        && calls.supports(Feature.USERS)
        && ours != CreatedUserLogin.REFUSED;
  }

  private static ScramMechanism mechanism(KafkaCredential credential) {
    return credential.hasPassword()
        ? ScramMechanism.fromMechanismName(credential.mechanism())
        : ScramMechanism.UNKNOWN;
  }

  /**
   * Creates a user, unless it exists.
   *
   * @return whether it can log in
   */
  public boolean ensure(KafkaCredential credential) {
    boolean exists =
        mechanism(credential) != ScramMechanism.UNKNOWN
            && calls.ifSupported(
                Feature.USERS,
                false,
                () -> {
                  if (!has(credential)) {
                    setPassword(credential);
                  }
                  return true;
                });
    if (exists && ours == CreatedUserLogin.UNTRIED) {
      ours = firstLogin(credential);
    }
    return (exists && ours == CreatedUserLogin.LET_IN) || canLogIn(credential);
  }

  private boolean has(KafkaCredential credential) {
    return enabled().getOrDefault(credential.user(), List.of()).contains(mechanism(credential));
  }

  /** The users that are not disabled, each with the mechanisms for which it has a password. */
  private Map<String, List<ScramMechanism>> enabled() {
    Map<String, List<ScramMechanism>> enabled = new HashMap<>();
    calls
        .of(admin.describeUserScramCredentials().all())
        .forEach((user, found) ->
            enabled.put(
                user,
                found.credentialInfos().stream()
                    .filter(info -> info.iterations() != DISABLED_ITERATIONS)
                    .map(ScramCredentialInfo::mechanism)
                    .toList()));
    enabled.values().removeIf(List::isEmpty);
    return enabled;
  }

  Set<String> names() {
    return enabled().keySet();
  }

  private CreatedUserLogin firstLogin(KafkaCredential credential) {
    if (canLogIn(credential)) {
      return CreatedUserLogin.LET_IN;
    }
    // An existing user's password may differ from its Secret, for example after a restore, so
    // reset it before blaming the brokers.
    calls.ifSupported(Feature.USERS, () -> setPassword(credential));
    try {
      verifyLogin(credential);
      return CreatedUserLogin.LET_IN;
    } catch (AuthenticationException e) {
      LOG.atWarn()
          .addKeyValue("user", credential.user())
          .addKeyValue("reason", KafkaLogin.reason(e))
          .log("Kafka user was created but cannot authenticate");
      return CreatedUserLogin.REFUSED;
    }
  }

  /** Creates a user or changes its password. */
  public void setPassword(KafkaCredential credential) {
    store(credential.user(), mechanism(credential), SCRAM_ITERATIONS, credential.password());
  }

  private void store(String user, ScramMechanism mechanism, int iterations, SecretText password) {
    ScramCredentialInfo info = new ScramCredentialInfo(mechanism, iterations);
    calls.of(
        admin
            .alterUserScramCredentials(
                List.of(new UserScramCredentialUpsertion(user, info, password.bytes())))
            .all());
  }

  /**
   * Checks that a new user can log in.
   *
   * @throws RuntimeException if it cannot within {@link #LOGIN_TIMEOUT}
   */
  public void verifyLogin(KafkaCredential credential) {
    long end = System.nanoTime() + LOGIN_TIMEOUT.toNanos();
    while (true) {
      try {
        logIn(credential);
        return;
      } catch (AuthenticationException e) {
        // The controller has stored the new password, but this broker may not have received
        // it yet.
        if (System.nanoTime() > end) {
          throw e;
        }
      }
    }
  }

  /** Tries a login once. */
  public boolean canLogIn(KafkaCredential credential) {
    try {
      if (credential.isUsable()) {
        logIn(credential);
        return true;
      }
      return false;
    } catch (AuthenticationException e) {
      return false;
    }
  }

  private void logIn(KafkaCredential credential) {
    Map<String, String> login = new HashMap<>(credential.login());
    boolean here =
        credential.hasPassword() == KafkaLogin.hasPassword(connection.securityProtocol());
    String brokers = login.getOrDefault(KafkaLogin.BROKERS, connection.bootstrapServers());
    if (here) {
      brokers = connection.bootstrapServers();
      login.putAll(KafkaSettings.brokers(connection));
    }
    Map<String, String> settings = KafkaSettings.admin(connection, brokers, login);
    try (Admin trial = Admin.create(Map.<String, Object>copyOf(settings))) {
      calls.of(trial.describeCluster().nodes());
    } catch (TimeoutException e) {
      // The listener that other clients use may be unreachable from this process.
      if (here) {
        throw e;
      }
    }
  }

  /** Disables the previous user of a rotated credential. */
  public void disable(String user) {
    disable(user::equals, Cause.CREDENTIAL_ROTATED);
  }

  void disable(Predicate<String> selected, Cause cause) {
    calls.ifSupported(
        Feature.USERS,
        () ->
            enabled()
                .forEach((user, mechanisms) -> {
                  if (selected.test(user)) {
                    mechanisms.forEach(
                        one -> store(user, one, DISABLED_ITERATIONS, Passwords.next()));
                    deletions.deletedInKafka("password of", List.of(user), cause);
                  }
                }));
  }
}
