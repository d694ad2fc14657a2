package io.siterecovery.tenants.adapter;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAnswers.Part;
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
 * Kafka users. The tenant-manager creates those that log in with SCRAM. An administrator creates
 * all others and writes them into their Secrets.
 */
public final class KafkaUsers {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaUsers.class);
    private static final int SCRAM_ITERATIONS = 8_192;
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    private final Admin admin;
    private final KafkaAnswers answers;
    private final Configuration.Kafka connection;
    private final DeletionEvents deletions;

    /**
     * Whether users that we create can log in. Some hosted brokers create them and refuse their
     * logins, because only users of the provider count there. The first login shows it.
     */
    private enum Ours {
        UNTRIED,
        LET_IN,
        REFUSED
    }

    private volatile Ours ours = Ours.UNTRIED;

    KafkaUsers(
            Admin admin,
            KafkaAnswers answers,
            Configuration.Kafka connection,
            DeletionEvents deletions) {
        this.deletions = deletions;
        this.admin = admin;
        this.answers = answers;
        this.connection = connection;
    }

    /** Whether users with this credential can be created. True until the brokers refuse it. */
    public boolean areCreated(KafkaCredential credential) {
        return mechanism(credential) != ScramMechanism.UNKNOWN
                && answers.offers(Part.USERS)
                && ours != Ours.REFUSED;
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
                        && answers.ifOffered(
                                Part.USERS,
                                false,
                                () -> {
                                    if (!has(credential)) {
                                        setPassword(credential);
                                    }
                                    return true;
                                });
        if (exists && ours == Ours.UNTRIED) {
            ours = firstLogin(credential);
        }
        return (exists && ours == Ours.LET_IN) || logsIn(credential);
    }

    private boolean has(KafkaCredential credential) {
        UserScramCredentialsDescription found = all().get(credential.user());
        return found != null
                && found.credentialInfos().stream()
                        .anyMatch(info -> info.mechanism().equals(mechanism(credential)));
    }

    private Map<String, UserScramCredentialsDescription> all() {
        return answers.of(admin.describeUserScramCredentials().all());
    }

    Set<String> names() {
        return all().keySet();
    }

    private Ours firstLogin(KafkaCredential credential) {
        if (logsIn(credential)) {
            return Ours.LET_IN;
        }
        // A user that existed may have another password than its Secret, as after a restore. That
        // says nothing about the brokers.
        answers.ifOffered(Part.USERS, () -> setPassword(credential));
        try {
            tryOut(credential);
            return Ours.LET_IN;
        } catch (AuthenticationException e) {
            LOG.atWarn()
                    .addKeyValue("user", credential.user())
                    .addKeyValue("reason", KafkaLogin.reason(e))
                    .log("the Kafka brokers refuse a user that they let us create");
            return Ours.REFUSED;
        }
    }

    /** Creates a user or changes its password. */
    public void setPassword(KafkaCredential credential) {
        answers.of(
                admin.alterUserScramCredentials(
                                List.of(
                                        new UserScramCredentialUpsertion(
                                                credential.user(),
                                                new ScramCredentialInfo(
                                                        mechanism(credential), SCRAM_ITERATIONS),
                                                credential.password().bytes())))
                        .all());
    }

    /**
     * Checks that a new user can log in.
     *
     * @throws RuntimeException if it cannot within {@link #LOGIN_TIMEOUT}
     */
    public void tryOut(KafkaCredential credential) {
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
    public boolean logsIn(KafkaCredential credential) {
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
            answers.of(trial.describeCluster().nodes());
        } catch (TimeoutException e) {
            // This process need not reach the address that other clients use.
            if (here) {
                throw e;
            }
        }
    }

    /** Removes the previous user of a rotated credential. */
    public void remove(String user) {
        answers.ifOffered(Part.USERS, () -> delete(user, Cause.CREDENTIAL_ROTATED));
    }

    void delete(String user, Cause cause) {
        for (ScramMechanism mechanism :
                List.of(ScramMechanism.SCRAM_SHA_512, ScramMechanism.SCRAM_SHA_256)) {
            try {
                answers.of(
                        admin.alterUserScramCredentials(
                                        List.of(new UserScramCredentialDeletion(user, mechanism)))
                                .all());
                deletions.deletedInKafka("user", List.of(user), cause);
            } catch (ResourceNotFoundException e) {
                // It has no password for this mechanism.
            }
        }
    }
}
