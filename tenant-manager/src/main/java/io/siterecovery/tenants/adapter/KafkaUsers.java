package io.siterecovery.tenants.adapter;

import io.siterecovery.events.KafkaLogin;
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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages Kafka users. The tenant-manager creates SCRAM users. An administrator creates any other
 * kind and stores the credentials in the Secrets.
 */
public final class KafkaUsers {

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
    UserScramCredentialsDescription found = all().get(credential.user());
    return found != null
        && found.credentialInfos().stream()
            .anyMatch(info -> info.mechanism().equals(mechanism(credential)));
  }

  private Map<String, UserScramCredentialsDescription> all() {
    return calls.of(admin.describeUserScramCredentials().all());
  }

  Set<String> names() {
    return all().keySet();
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
    calls.of(
        admin
            .alterUserScramCredentials(
                List.of(
                    new UserScramCredentialUpsertion(
                        credential.user(),
                        new ScramCredentialInfo(mechanism(credential), SCRAM_ITERATIONS),
                        credential.password().bytes())))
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

  /** Removes the previous user of a rotated credential. */
  public void remove(String user) {
    calls.ifSupported(Feature.USERS, () -> delete(user, Cause.CREDENTIAL_ROTATED));
  }

  void delete(String user, Cause cause) {
    for (ScramMechanism mechanism :
        List.of(ScramMechanism.SCRAM_SHA_512, ScramMechanism.SCRAM_SHA_256)) {
      try {
        calls.of(
            admin
                .alterUserScramCredentials(
                    List.of(new UserScramCredentialDeletion(user, mechanism)))
                .all());
        deletions.deletedInKafka("user", List.of(user), cause);
      } catch (ResourceNotFoundException e) {
        // It has no password for this mechanism.
      }
    }
  }
}
