package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.model.UserText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.KafkaResources.ClientRole;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.OnboardingPreflight;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.SiteReplacement;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.core.ZoneProgress;
import io.siterecovery.tenants.core.ZoneProgress.Observed;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles deployments: creates what a request or a ProtectionZone specifies, checks it, and
 * removes it when the zone is deleted. Each reconcile starts from the observed state, so it can
 * resume after an interruption at any point.
 */
public final class DeploymentReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(DeploymentReconciler.class);
  private static final Duration RETRY_UNTIL_ACTIVE = Duration.ofSeconds(5);
  private static final Duration RETRY_USERS = Duration.ofSeconds(30);

  /** Externally managed users can expire or lose their ACLs at any time. */
  private static final Duration CHECK_EXTERNAL_USERS = Duration.ofMinutes(5);

  private static final Duration RETRY_AFTER_REMOVAL = Duration.ofSeconds(1);

  public static final String FORCE_REMOVAL = Removals.FORCED;
  public static final String REMOVE_NAMESPACE = Removals.REMOVE_NAMESPACE;

  /** Finds what is wrong with the settings of a deployment. */
  public interface Validation {
    Optional<String> fault(JsonNode zone, JsonNode namespace);
  }

  private final Quorum quorum;
  private final KafkaAccess kafka;
  private final Credentials credentials;
  private final Deployments deployments;
  private final DeploymentRequests requests;
  private final ClusterChecks checks;
  private final Validation validation;
  private final Clock clock;
  private final DeploymentQueue queue;
  private final ZoneWrites zones;
  private final Removals removals;
  private final AgentKafkaResources sites;
  private final Kubeconfigs kubeconfigs;
  private final KafkaDriftDetector losses;
  private final KafkaOutages kafkaOutages;

  /**
   * The inputs for which each deployment's resources were last created. They are checked again only
   * after a change.
   */
  private final Map<String, String> established = new HashMap<>();

  /** When to check a deployment's resources again without a change. */
  private final Map<String, Instant> nextCheck = new HashMap<>();

  private final Set<String> rotating = new HashSet<>();

  public DeploymentReconciler(
      Vertx vertx,
      Context context,
      Quorum quorum,
      KafkaAccess kafka,
      ClusterChecks checks,
      Validation validation,
      Configuration configuration,
      MeterRegistry metrics,
      Clock clock) {
    this.quorum = quorum;
    this.kafka = kafka;
    this.checks = checks;
    this.validation = validation;
    this.clock = clock;
    String namespace = configuration.onboarding().namespace();
    this.deployments = new Deployments(quorum.cluster(), namespace);
    this.requests = new DeploymentRequests(quorum, deployments);
    this.credentials =
        new Credentials(
            quorum,
            kafka,
            configuration.kafka(),
            namespace,
            clock,
            new KafkaPasswordAges(metrics, clock));
    this.zones = new ZoneWrites(quorum, clock);
    this.removals = new Removals(quorum, kafka, deployments, checks, zones, clock);
    this.kubeconfigs = new Kubeconfigs(quorum);
    this.losses = new KafkaDriftDetector(kafka);
    this.kafkaOutages = new KafkaOutages(deployments, zones);
    this.sites = new AgentKafkaResources(kafka, credentials, deployments);
    this.queue = new DeploymentQueue(vertx, context, this::reconcile);
  }

  public void start() {
    deployments.follow(queue::add, () -> queue.add(AgentKafkaResources.QUEUE_KEY));
    kubeconfigs.follow(queue::add);
    queue.add(KafkaDriftDetector.QUEUE_KEY);
  }

  public void stop() {
    deployments.stop();
    kubeconfigs.stop();
    queue.close();
  }

  public Deployments deployments() {
    return deployments;
  }

  /** Persists a request and enqueues it. */
  public void accept(DeploymentRequest request, Map<String, String> annotations) {
    requests.store(request, annotations);
    queue.add(request.name());
  }

  /** Cancels a request whose deployment has not been created yet. */
  public void withdraw(String deployment) {
    requests.withdraw(deployment);
  }

  /** The request for a deployment that is still being created. */
  public Optional<DeploymentRequest> requestOf(String deployment) {
    return requests.of(deployment);
  }

  /** Stores a validated kubeconfig. The instance that runs the deployment picks up the change. */
  public void replaceKubeconfig(String deployment, SiteRole role, SecretText kubeconfig) {
    kubeconfigs.replace(deployment, role, kubeconfig);
  }

  /**
   * Rotates a party's credential.
   *
   * @return the earliest time of the next rotation, if the last one was too recent; empty if the
   *     rotation is done
   * @throws KubernetesFailure if another rotation is running
   */
  public Optional<Instant> rotate(String deployment, ClientRole party) {
    return rotate(deployment, deployment, () -> credentials.rotate(deployment, party));
  }

  /**
   * Rotates the credential of a physical cluster's agents, for all deployments that use the
   * cluster.
   *
   * @param site first characters of its UID
   * @return as {@link #rotate(String, Party)}
   */
  public Optional<Instant> rotateAgents(String deployment, String site) {
    return rotate(deployment, KafkaResources.agents(site), () -> credentials.rotateAgents(site));
  }

  private Optional<Instant> rotate(
      String deployment, String credential, Supplier<Optional<Instant>> rotation) {
    if (!rotating.add(credential)) {
      throw new KubernetesFailure(
          Reason.CONFLICT, 409, "a rotation of this credential is already in progress");
    }
    Optional<Instant> tooSoon;
    try {
      tooSoon = rotation.get();
    } finally {
      rotating.remove(credential);
    }
    // The next reconciliation schedules the removal of the old password.
    established.remove(deployment);
    queue.add(deployment);
    return tooSoon;
  }

  /** What blocks a removal. */
  public List<String> blockers(String deployment, JsonNode zone) {
    return removals.blockers(deployment, zone);
  }

  private Optional<Duration> reconcile(String deployment) {
    if (deployment.equals(AgentKafkaResources.QUEUE_KEY)) {
      sites.removeUnused();
      return Optional.empty();
    }
    if (deployment.equals(KafkaDriftDetector.QUEUE_KEY)) {
      for (String affected : kafkaOutages.during(losses::detect)) {
        established.remove(affected);
        queue.add(affected);
      }
      return Optional.of(KafkaDriftDetector.INTERVAL);
    }
    Optional<JsonNode> zone = deployments.zone(deployment);
    Optional<JsonNode> request = deployments.request(deployment);
    if (zone.isPresent() && Deployments.isBeingDeleted(zone.get())) {
      established.remove(deployment);
      losses.forget(deployment);
      nextCheck.remove(deployment);
      return removals.remove(deployment, zone.get());
    }
    if (request.isPresent()) {
      return request.get().path("metadata").path("annotations").has(DeploymentRequests.WITHDRAWN)
          ? removals.forget(deployment)
          : provision(deployment);
    }
    if (zone.isPresent() && deployments.namespace(deployment).isPresent()) {
      return reconcileExisting(deployment, zone.get());
    }
    established.remove(deployment);
    losses.forget(deployment);
    kubeconfigs.forget(deployment);
    credentials.forget(deployment);
    checks.observedUids().remove(deployment);
    queue.add(AgentKafkaResources.QUEUE_KEY);
    return Optional.empty();
  }

  private Optional<Duration> provision(String deployment) {
    Optional<DeploymentRequest> read = requests.of(deployment);
    if (read.isEmpty()) {
      return Optional.empty();
    }
    DeploymentRequest request = read.get();
    Manifests.Manifest namespace = Manifests.namespace(deployment, TenantPolicy.of(request));
    requests
        .annotations(deployment)
        .forEach(namespace.object().withObject("/metadata/annotations")::put);
    Optional<JsonNode> present = quorum.get(ResourceKind.NAMESPACE, "", namespace.name());
    if (present.isPresent()
        && (Deployments.isBeingDeleted(present.get()) || !Quorum.isOurs(present.get()))) {
      // A terminating namespace will be gone soon. The API has already rejected requests for
      // namespaces that we do not manage.
      return Optional.of(RETRY_AFTER_REMOVAL);
    }
    quorum.ensure(namespace);
    Map<SiteRole, String> ids = new EnumMap<>(SiteRole.class);
    for (SiteRole role : SiteRole.values()) {
      SecretText kubeconfig = request.clusters().of(role).kubeconfig();
      quorum.ensure(Manifests.kubeconfig(deployment, role, kubeconfig));
      checks
          .uid(request.clusters().of(role).name(), kubeconfig, TenantPolicy.of(request))
          .ifPresent(uid -> ids.put(role, uid));
    }
    ensureResources(deployment, TenantPolicy.of(request), Set.of());
    if (deployments.zone(deployment).isEmpty()) {
      quorum.create(Manifests.zone(deployment, request.zone(ids)));
    }
    quorum.deleteIfOurs(
        ResourceKind.SECRET,
        deployments.platformNamespace(),
        Deployments.requestSecretName(deployment),
        Cause.DEPLOYMENT_CREATED);
    LOG.atInfo().addKeyValue("tenant", deployment).log("deployment created");
    return Optional.empty();
  }

  private Optional<Duration> reconcileExisting(String deployment, JsonNode zone) {
    JsonNode namespace = deployments.namespace(deployment).orElseThrow();
    TenantPolicy terms = policyOf(namespace);
    zones.addFinalizer(zone);
    if (ZoneWrites.status(zone).phase() == null) {
      // Before the topics exist, or the control plane would protect groups ahead of the preflight.
      zones.report(zone, ZoneProgress.OBSERVING, List.of());
      return Optional.empty();
    }
    Optional<String> invalid = validation.fault(zone, namespace);
    invalid.ifPresent(why -> zones.reportInvalid(zone, why));
    if (new LinstorGrants(quorum, deployments).record(deployment, namespace, zone)) {
      return Optional.empty();
    }
    SiteRecords records = new SiteRecords(quorum);
    JsonNode stored = deployments.storedZone(deployment).orElse(zone);
    if (!SiteRecords.in(namespace).pin(stored).equals(stored)) {
      zones.pinSites(stored, SiteRecords.in(records.namespace(deployment)));
      // The change of the zone or of the Namespace starts the next reconciliation.
      return Optional.empty();
    }
    // Earlier releases recorded the clusters only in the zone.
    records.identify(deployment, namespace, SiteReplacement.verified(zone, Map.of()));
    Set<String> used = new TreeSet<>(Deployments.sites(zone));
    if (sites.anyBeingRemoved(used)) {
      return Optional.of(RETRY_AFTER_REMOVAL);
    }
    String state = terms + " " + used;
    boolean overdue =
        Optional.ofNullable(nextCheck.get(deployment))
            .filter(at -> !at.isAfter(clock.instant()))
            .isPresent();
    if (overdue || !state.equals(established.get(deployment))) {
      nextCheck.remove(deployment);
      ensureResources(deployment, terms, used).ifPresent(wait -> checkAgain(deployment, wait));
      established.put(deployment, state);
      reportUsers(deployment, zone, used);
      // The deployment may have stopped using another site.
      queue.add(AgentKafkaResources.QUEUE_KEY);
    }
    Optional<String> refusal =
        deployments
            .refusal(zone)
            .or(() -> ZoneProgress.rejectedCredential(ZoneWrites.status(zone)));
    boolean settled =
        refusal.isEmpty()
            && ZoneProgress.isSettled(ZoneWrites.status(zone))
            && !kubeconfigs.areUnverified(deployment);
    if (invalid.isEmpty() && !settled && !check(deployment, zone, terms, refusal)) {
      return Optional.of(RETRY_UNTIL_ACTIVE);
    }
    return Optional.ofNullable(nextCheck.get(deployment))
        .map(at -> Duration.between(clock.instant(), at).plusMillis(1));
  }

  /**
   * Creates missing resources of a deployment.
   *
   * @return time until an old password must be removed; empty if there is none
   */
  private Optional<Duration> ensureResources(
      String deployment, TenantPolicy terms, Set<String> used) {
    Manifests.namespaceResources(deployment).forEach(quorum::ensure);
    KafkaResources resources =
        KafkaResources.ofDeployment(deployment, terms.limits(), used)
            .withActions(deployment, terms.isolation().equals("dedicated") ? used : Set.of());
    kafka.ensure(resources);
    Optional<Duration> later = sites.ensure(used);
    for (ClientRole party : ClientRole.values()) {
      Optional<Duration> nextCheck = credentials.ensure(deployment, party);
      later = Stream.concat(later.stream(), nextCheck.stream()).min(Comparator.naturalOrder());
    }
    Set<String> names = new HashSet<>(resources.names());
    used.forEach(site -> names.addAll(KafkaResources.ofSite(site).names()));
    for (Credentials.InUse user : credentials.inUse(deployment, used)) {
      if (user.ours()) {
        names.add(KafkaResources.userNamed(user.name()));
      } else if (user.usable()) {
        kafka.ensure(resources.aclsFor(user.first(), user.name()));
        used.forEach(
            site -> kafka.ensure(KafkaResources.ofSite(site).aclsFor(user.first(), user.name())));
      }
    }
    losses.created(deployment, Set.copyOf(names));
    return later;
  }

  /** Reports the Kafka users that cannot log in and that we cannot create. */
  private void reportUsers(String deployment, JsonNode zone, Set<String> used) {
    List<Credentials.InUse> users = credentials.inUse(deployment, used);
    List<ZoneProgress.MissingUser> missing =
        users.stream()
            .filter(user -> !user.usable())
            .map(user ->
                new ZoneProgress.MissingUser(
                    user.secret(), user.name(), user.credential().hasPassword()))
            .toList();
    if (!missing.isEmpty()) {
      checkAgain(deployment, RETRY_USERS);
    } else if (!users.stream().allMatch(Credentials.InUse::ours)) {
      checkAgain(deployment, CHECK_EXTERNAL_USERS);
    }
    if (!missing.isEmpty() || ZoneProgress.has(ZoneWrites.status(zone), ZoneProgress.USERS)) {
      zones.report(
          zone,
          Objects.requireNonNullElse(ZoneWrites.status(zone).phase(), ZoneProgress.OBSERVING),
          List.of(ZoneProgress.users(missing)));
    }
  }

  private void checkAgain(String deployment, Duration wait) {
    nextCheck.merge(
        deployment, clock.instant().plus(wait), (one, other) -> one.isBefore(other) ? one : other);
  }

  private static String passedMessage(Map<SiteRole, List<Finding>> findings) {
    long warnings =
        findings.values().stream()
            .flatMap(List::stream)
            .filter(one -> one.outcome() != OnboardingPreflight.Outcome.OK)
            .count();
    return warnings == 0
        ? "both clusters passed all checks"
        : "no check failed, but the preflight has " + UserText.count(warnings, "warning");
  }

  /** Runs the preflight and reports its result in the zone; returns whether it passed. */
  private boolean check(
      String deployment, JsonNode zone, TenantPolicy terms, Optional<String> refusal) {
    Map<SiteRole, List<Finding>> findings = checks.preflight(deployment, zone, terms);
    Map<SiteRole, String> reached = checks.observedSites(deployment);
    zones.recordSites(zone, reached);
    deployments
        .namespace(deployment)
        .ifPresent(namespace ->
            new SiteRecords(quorum)
                .identify(deployment, namespace, SiteReplacement.verified(zone, reached)));
    boolean passed =
        refusal.isEmpty() && findings.values().stream().allMatch(OnboardingPreflight::passed);
    if (findings.values().stream().allMatch(OnboardingPreflight::passed)) {
      kubeconfigs.passed(deployment);
    }
    List<String> faults = new ArrayList<>(refusal.stream().toList());
    findings.forEach((role, found) -> {
      if (!OnboardingPreflight.passed(found)) {
        faults.add(
            zone.path("spec").path(role.value()).path("name").asText()
                + ": "
                + OnboardingPreflight.summary(found));
      }
    });
    // The control plane renews the status more often than a slow preflight finishes.
    JsonNode latest =
        deployments
            .zone(deployment)
            .filter(now ->
                Stream.of("/metadata/uid", "/metadata/generation")
                    .allMatch(field -> now.at(field).equals(zone.at(field))))
            .orElse(zone);
    zones.report(
        latest,
        ZoneProgress.phase(ZoneWrites.status(latest), passed),
        List.of(
            new Observed(
                ZoneProgress.PROVISIONED,
                true,
                "Made",
                "the namespace and the Kafka topics, users and ACLs exist"),
            new Observed(
                ZoneProgress.PREFLIGHT,
                passed,
                passed ? "Passed" : "Findings",
                passed ? passedMessage(findings) : String.join(". ", faults))));
    return passed;
  }

  /** The tenant policy stored on a deployment's Namespace. */
  public static TenantPolicy policyOf(JsonNode namespace) {
    return TenantPolicy.read(
        texts(namespace.path("metadata").path("labels")),
        texts(namespace.path("metadata").path("annotations")));
  }

  static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new HashMap<>();
    object.properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asText()));
    return texts;
  }
}
