package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Passwords;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.KafkaCredential;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.KafkaResources.ClientRole;
import io.siterecovery.tenants.core.KafkaResources.Slot;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.RetiredUser;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Creates and rotates Kafka users and the Secrets with their passwords. A new Secret is written
 * before its user is created, and the user gets the password in the Secret. An interrupted creation
 * can therefore continue.
 */
final class Credentials {

  private static final String USER = KafkaLogin.USER;
  private static final String PASSWORD = KafkaLogin.PASSWORD;
  private static final String AGENTS = "-agents";
  private static final SecretText NONE = SecretText.of("");

  private final Quorum quorum;
  private final KafkaAccess kafka;
  private final Configuration.Kafka connection;
  private final String platformNamespace;
  private final Clock clock;
  private final KafkaPasswordAges ages;

  /** The user of each Secret, by the namespace and name of the Secret. */
  private final Map<String, InUse> inUse = new ConcurrentHashMap<>();

  /**
   * The user that a Secret names.
   *
   * @param first the user that Site Recovery would create for it
   * @param usable whether it can authenticate
   */
  record InUse(
      String secret, String first, KafkaCredential credential, boolean ours, boolean usable) {

    String name() {
      return credential.user();
    }
  }

  /**
   * A pair of Kafka users and the Secret that names the one in use.
   *
   * @param deployment empty: the agents of a physical cluster
   * @param secret name of the Secret
   * @param grace how long the previous user stays valid after a rotation
   */
  private record Login(
      String deployment,
      String namespace,
      String secret,
      String first,
      String second,
      Duration grace) {

    String otherThan(String user) {
      return user.equals(first) ? second : first;
    }

    boolean owns(String user) {
      return user.equals(first) || user.equals(second);
    }
  }

  Credentials(
      Quorum quorum,
      KafkaAccess kafka,
      Configuration.Kafka connection,
      String platformNamespace,
      Clock clock,
      KafkaPasswordAges ages) {
    this.quorum = quorum;
    this.kafka = kafka;
    this.connection = connection;
    this.platformNamespace = platformNamespace;
    this.clock = clock;
    this.ages = ages;
  }

  private static Login of(String deployment, ClientRole party) {
    return new Login(
        deployment,
        Manifests.namespaceOf(deployment),
        party.secret(),
        party.user(deployment, Slot.A),
        party.user(deployment, Slot.B),
        Duration.ofMinutes(10));
  }

  /**
   * The credential of the agents of one physical cluster. Its Secret is in the platform's
   * namespace, because deployments that share the cluster must not write states of each other's
   * disks. Administrators copy it to the nodes by hand, so the grace period is a day.
   */
  private Login ofAgents(String site) {
    return new Login(
        "",
        platformNamespace,
        KafkaResources.agents(site) + AGENTS,
        KafkaResources.agents(site, Slot.A),
        KafkaResources.agents(site, Slot.B),
        Duration.ofDays(1));
  }

  /**
   * Creates a party's credential if it is missing, and disables an expired user.
   *
   * @return time until the next user expires; empty if none is due
   */
  Optional<Duration> ensure(String deployment, ClientRole party) {
    return ensure(of(deployment, party));
  }

  /**
   * Does the same for the agents of a physical cluster.
   *
   * @return as {@link #ensure(String, Party)}
   */
  Optional<Duration> ensureAgents(String site) {
    return ensure(ofAgents(site));
  }

  /** The users of a deployment and of the agents of its clusters. */
  List<InUse> inUse(String deployment, Set<String> sites) {
    return Stream.concat(
            Stream.of(ClientRole.values()).map(party -> of(deployment, party)),
            sites.stream().sorted().map(this::ofAgents))
        .flatMap(login -> Stream.ofNullable(inUse.get(key(login))))
        .toList();
  }

  private static String key(Login login) {
    return login.namespace() + "/" + login.secret();
  }

  /** Physical clusters whose agents have a credential. */
  List<String> sites() {
    String ours = Manifests.MANAGED_BY + "=" + Manifests.MANAGER;
    return await(quorum.cluster().find(ResourceKind.SECRET, platformNamespace, ours, _ -> true))
        .stream()
        .flatMap(name -> siteOf(name).stream())
        .toList();
  }

  private static Optional<String> siteOf(String secret) {
    String before = KafkaResources.agents("");
    return secret.startsWith(before) && secret.endsWith(AGENTS)
        ? Optional.of(secret.substring(before.length(), secret.length() - AGENTS.length()))
        : Optional.empty();
  }

  void removeAgents(String site) {
    String secret = ofAgents(site).secret();
    quorum.deleteIfOurs(ResourceKind.SECRET, platformNamespace, secret, Cause.SITE_UNUSED);
    ages.forget("", secret);
  }

  /** Drops the metrics of a removed deployment's credentials. */
  void forget(String deployment) {
    for (ClientRole party : ClientRole.values()) {
      ages.forget(deployment, party.secret());
    }
  }

  /**
   * Rotates a party's credential: its other user gets a new password and is tested before the
   * Secret names it. The previous user stays valid for the grace period. A failed rotation changes
   * nothing.
   *
   * @return the earliest time of the next rotation, if the user before the last one is still valid;
   *     empty if the rotation is done
   */
  Optional<Instant> rotate(String deployment, ClientRole party) {
    return rotate(of(deployment, party));
  }

  /**
   * Rotates the credential of a physical cluster's agents.
   *
   * @return as {@link #rotate(String, Party)}
   */
  Optional<Instant> rotateAgents(String site) {
    return rotate(ofAgents(site));
  }

  private Optional<Instant> rotate(Login login) {
    Map<String, SecretText> present =
        quorum
            .secret(login.namespace(), login.secret())
            .orElseThrow(
                () -> new IllegalStateException("the credential has not been created yet"));
    Optional<Instant> tooSoon =
        RetiredUser.in(present, login.grace())
            .filter(retired -> retired.left(clock.instant()).isPositive())
            .map(RetiredUser::until);
    if (tooSoon.isPresent()) {
      return tooSoon;
    }
    SecretText old = present.getOrDefault(USER, NONE);
    if (!login.owns(old.text()) || !kafka.users().canCreate(new KafkaCredential(present))) {
      throw new KubernetesFailure(
          KubernetesFailure.Reason.CONFLICT,
          409,
          "this Kafka user is not managed by Site Recovery; change its password or certificate in Kafka, then update the Secret "
              + key(login));
    }
    String user = login.otherThan(old.text());
    SecretText password = Passwords.next();
    KafkaCredential next = other(present, user, password);
    kafka.users().setPassword(next);
    kafka.users().verifyLogin(next);
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    patch
        .putObject("data")
        .put(USER, Manifests.encoded(SecretText.of(user)))
        .put(PASSWORD, Manifests.encoded(password))
        .put(RetiredUser.USER, Manifests.encoded(old))
        .put(RetiredUser.PASSWORD, Manifests.encoded(present.getOrDefault(PASSWORD, NONE)))
        .put(RetiredUser.ROTATED_AT, Manifests.encoded(now()));
    quorum.merge(ResourceKind.SECRET, login.namespace(), login.secret(), patch);
    return Optional.empty();
  }

  private Optional<Duration> ensure(Login login) {
    Map<String, SecretText> secret = existingOrNew(login);
    RetiredUser.changed(secret)
        .ifPresent(at -> ages.update(login.deployment(), login.secret(), at));
    // Whoever can edit the Secret must not reach the users of others through it.
    Optional<RetiredUser> retired =
        RetiredUser.in(secret, login.grace()).filter(one -> login.owns(one.user()));
    Optional<Duration> left = retired.map(one -> one.left(clock.instant()));
    if (retired.isEmpty()) {
      return left;
    }
    if (left.filter(Duration::isPositive).isPresent()) {
      SecretText password = secret.getOrDefault(RetiredUser.PASSWORD, NONE);
      if (!password.text().isEmpty()) {
        kafka.users().ensure(other(secret, retired.get().user(), password));
      }
      return left;
    }
    kafka.users().disable(retired.get().user());
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    patch.putObject("data").putNull(RetiredUser.USER).putNull(RetiredUser.PASSWORD);
    quorum.merge(ResourceKind.SECRET, login.namespace(), login.secret(), patch);
    return Optional.empty();
  }

  private static KafkaCredential credential(Login login, Map<String, SecretText> secret) {
    KafkaCredential credential = new KafkaCredential(secret);
    if (credential.hasPassword() || !login.owns(credential.user())) {
      return credential;
    }
    // The Secret still has the name of the user that logged in with a password before.
    Map<String, SecretText> certificate = new HashMap<>(secret);
    certificate.remove(USER);
    return new KafkaCredential(certificate);
  }

  /** Another user, with the protocol and mechanism of the one in a Secret. */
  private static KafkaCredential other(
      Map<String, SecretText> secret, String user, SecretText password) {
    Map<String, SecretText> other = new HashMap<>(secret);
    other.put(USER, SecretText.of(user));
    other.put(PASSWORD, password);
    return new KafkaCredential(other);
  }

  private Map<String, SecretText> existingOrNew(Login login) {
    Optional<Map<String, SecretText>> present = quorum.secret(login.namespace(), login.secret());
    if (present.isEmpty()) {
      Map<String, SecretText> values = new HashMap<>(brokers());
      values.put(KafkaLogin.BROKERS, SecretText.of(connection.bootstrapServers()));
      if (KafkaLogin.hasPassword(connection.securityProtocol())) {
        values.put(USER, SecretText.of(login.first()));
        values.put(PASSWORD, Passwords.next());
      }
      values.put(RetiredUser.ROTATED_AT, now());
      quorum.create(Manifests.secret(login.namespace(), login.secret(), values));
      // Another process may have created the Secret first, so use whatever is stored.
      present = quorum.secret(login.namespace(), login.secret());
    }
    Map<String, SecretText> secret =
        present.orElseThrow(
            () -> new IllegalStateException("Secret " + login.secret() + " not found"));
    secret.putAll(updateBrokers(login, secret));
    KafkaCredential credential = credential(login, secret);
    boolean ours = login.owns(credential.user());
    boolean usable = ours ? kafka.users().ensure(credential) : kafka.users().canLogIn(credential);
    inUse.put(key(login), new InUse(key(login), login.first(), credential, ours, usable));
    return secret;
  }

  /** How clients reach the brokers that this process uses. */
  private Map<String, SecretText> brokers() {
    Map<String, SecretText> brokers = new HashMap<>();
    KafkaSettings.brokers(connection)
        .forEach((entry, value) -> brokers.put(entry, SecretText.of(value)));
    if (KafkaLogin.hasPassword(connection.securityProtocol())) {
      brokers.put(KafkaLogin.MECHANISM, SecretText.of(connection.saslMechanism()));
    }
    return brokers;
  }

  /**
   * Updates the broker connection settings, for example after a CA rotation. A Secret with
   * different bootstrap servers is for another listener, whose settings we do not know.
   *
   * @return the changed entries
   */
  private Map<String, SecretText> updateBrokers(Login login, Map<String, SecretText> secret) {
    SecretText here = SecretText.of(connection.bootstrapServers());
    if (!here.equals(secret.get(KafkaLogin.BROKERS))) {
      return Map.of();
    }
    Map<String, SecretText> changed = brokers();
    // Secrets of earlier releases lack the mechanism, which was always this one.
    Map<String, SecretText> known = new HashMap<>(secret);
    known.putIfAbsent(KafkaLogin.MECHANISM, SecretText.of(KafkaLogin.USUAL_MECHANISM));
    changed.entrySet().removeAll(known.entrySet());
    if (!changed.isEmpty()) {
      ObjectNode patch = KubernetesJson.mapper().createObjectNode();
      ObjectNode data = patch.putObject("data");
      changed.forEach((entry, value) -> data.put(entry, Manifests.encoded(value)));
      quorum.merge(ResourceKind.SECRET, login.namespace(), login.secret(), patch);
    }
    return changed;
  }

  private SecretText now() {
    return SecretText.of(clock.instant().toString());
  }
}
