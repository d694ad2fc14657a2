package io.siterecovery.pgctl.deployment.verify;

import static io.siterecovery.pgctl.deployment.verify.VerifyWait.failure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.RbacPermission;
import io.siterecovery.pgctl.cluster.ServerClock;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.group.ProtectCommand;
import io.siterecovery.pgctl.guest.ConsoleReader;
import io.siterecovery.pgctl.guest.GuestLog;
import io.siterecovery.pgctl.guest.TestGuest;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.Zone;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a verification. Each returns what it found, or throws a {@link Failure} with the
 * cause. After every start of the guest, its disk must have all writes that the guest before it saw
 * acknowledged.
 */
final class VerifySteps implements AutoCloseable {

  /** The only one that the control plane's role allows by default. */
  private static final String TEST_NAMESPACE = "dr-test-isolated";

  private final VerifyRun run;
  private final TestGuest guest;
  private final VerifyWait wait;
  private final VerifyReport report;
  private final List<ConsoleReader> consoles = new ArrayList<>();

  /** The console of the protected VM, wherever that runs. */
  private @Nullable ConsoleReader current;

  VerifySteps(VerifyRun run, TestGuest guest, VerifyWait wait, VerifyReport report) {
    this.run = run;
    this.guest = guest;
    this.wait = wait;
    this.report = report;
  }

  String checkPrerequisites(String image) {
    VerifyPrerequisites.requirePermissions(run);
    VerifyPrerequisites.requireOwnSites(run);
    VerifyPrerequisites.checkClass(run, guest.disk().storageClass(), report::warn);
    VerifyPrerequisites.dryRun(run, guest, fillPod(image));
    wait.until(() ->
        run.quorum().list(ResourceKind.PROTECTION_ZONE, run.zone().namespace()).stream()
            .findFirst()
            .map(zone -> VerifyChecks.sites(new Zone(zone)))
            .orElse(new VerifyState.Failed("the deployment was deleted")));
    for (String other : VerifyCleanup.runs(run)) {
      report.warn(
          other + " is from another verification. If that has ended, remove it with --cleanup");
    }
    return "%s and %s are healthy".formatted(run.primary().name(), run.dr().name());
  }

  private ObjectNode fillPod(String image) {
    return guest.fillPod(image, run.primary().find("/apis/security.openshift.io").isPresent());
  }

  String createDisk(String image) {
    ApiServer site = run.primary();
    String pvc = create(ResourceKind.PERSISTENT_VOLUME_CLAIM, guest.pvc());
    String pod = create(ResourceKind.POD, fillPod(image));
    Supplier<List<JsonNode>> events = warningEvents(site, run.namespace());
    waitWithEvents(events, () -> VerifyChecks.fillPod(site.get(pod), site.get(pvc), events.get()));
    site.delete(pod);
    TestGuest.Disk disk = guest.disk();
    return "%s %s PVC in storage class %s"
        .formatted(disk.size(), disk.block() ? "Block" : "Filesystem", disk.storageClass());
  }

  String startVm() {
    create(ResourceKind.VIRTUAL_MACHINE, guest.vm());
    current = boot(run.primary(), run.namespace(), 0);
    return "the guest writes to its disk on " + run.primary().name();
  }

  /** For the DRBD Operator, which restarts the VM on a replicated disk. */
  String replicateDisk() {
    String request =
        run.request(
            ResourceKind.PROTECTION_REQUEST,
            run.name(),
            ProtectCommand.spec(run.name(), run.namespace(), run.zone().primary()));
    wait.until(() ->
        VerifyChecks.protection(
            run.quorum().get(request),
            run.quorum().list(ResourceKind.DRBD_VOLUME, run.zone().namespace()).stream()
                .filter(one -> one.at("/metadata/name").asText().endsWith(run.name()))
                .toList()));
    return restarted(run.primary());
  }

  String protect() {
    ObjectNode spec = ResourceJson.mapper().createObjectNode();
    spec.putArray("virtualMachines")
        .addObject()
        .put("name", run.name())
        .put("namespace", run.namespace());
    run.request(ResourceKind.PROTECTION_GROUP, run.name(), spec);
    wait.until(() -> VerifyChecks.validated(run.group(), run.zone().primary()));
    return "the group is replicated to " + run.dr().name() + " and ready to fail over";
  }

  String test() {
    long acknowledged = console().log().lastWrite();
    ObjectNode spec = ResourceJson.mapper().createObjectNode();
    spec.putObject("protectionGroupRef").put("name", run.name()).put("namespace", run.namespace());
    // The copy must stay until its console has been read, but not for long if pgctl is killed.
    spec.put("cleanupPolicy", "Manual").put("retentionTime", "1h");
    spec.put(
        "startBefore",
        ServerClock.LATEST.now().plus(wait.timeout()).truncatedTo(ChronoUnit.SECONDS).toString());
    String test = run.request(ResourceKind.TEST_FAILOVER, run.name(), spec);
    wait.until(() -> VerifyChecks.test(run.quorum().get(test)));
    TestFailoverStatus status =
        LenientRecords.status(run.quorum().get(test), TestFailoverStatus.class);
    var isolation = status.report() == null ? null : status.report().isolation();
    if (isolation != null && !isolation.state().equals("Isolated")) {
      report.warn(
          "The copy was not isolated: " + Objects.requireNonNullElse(isolation.message(), ""));
    }
    long written = console().log().lastWrite();
    wait.until(() -> VerifyChecks.writes(console().log(), written));
    Long pause = status.writePause() == null ? null : status.writePause().milliseconds();
    return checkCopy(acknowledged)
        + (pause != null ? "; the snapshot paused writes for " + pause + " ms" : "");
  }

  private String checkCopy(long acknowledged) {
    Optional<String> missing =
        VerifyPrerequisites.missing(run.dr(), TEST_NAMESPACE, VerifyPrerequisites.CONSOLE);
    if (missing.isPresent()) {
      report.warn("The copy's data was not checked. That needs permission to " + missing.get());
      return "a copy started on " + run.dr().name();
    }
    try (ConsoleReader copy = boot(run.dr(), TEST_NAMESPACE, acknowledged)) {
      return "a copy on " + run.dr().name() + " " + found(copy, acknowledged);
    }
  }

  String failOver(Site.Role target) {
    boolean back = target == Site.Role.PRIMARY;
    String source = back ? run.zone().sites().getLast() : run.zone().primary();
    wait.until(() -> VerifyChecks.ready(run.group(), source));
    String failover = run.failOver(target);
    wait.until(() -> VerifyChecks.failover(run.quorum().get(failover)));
    String reason = Outcome.reason(VerifyChecks.status(run.quorum().get(failover)));
    String found = restarted(back ? run.primary() : run.dr());
    if (reason.equals(VerifyChecks.SLOW_START)) {
      report.warn(
          "The VM started after the Failover had ended with %s. Raise VM_START_TIMEOUT in the deployment's timeouts"
              .formatted(reason));
    }
    return found;
  }

  /** Checks the guest that has replaced the current one. */
  private String restarted(ApiServer site) {
    GuestLog before = console().finalLog();
    Optional<String> errors = VerifyChecks.ioErrors(before);
    if (errors.isPresent()) {
      throw failure("before it stopped, " + errors.get());
    }
    current = boot(site, run.namespace(), before.lastWrite());
    return "the guest on " + site.name() + " " + found(console(), before.lastWrite());
  }

  private static String found(ConsoleReader console, long acknowledged) {
    return "found write %d; the last one acknowledged was %d"
        .formatted(console.log().start().orElseThrow().highest(), acknowledged);
  }

  /** Waits for a new guest that has all acknowledged writes, and writes too. */
  private ConsoleReader boot(ApiServer site, String namespace, long acknowledged) {
    int known = consoles.size();
    Supplier<List<JsonNode>> events = warningEvents(site, namespace);
    waitWithEvents(
        events,
        () -> {
          Optional<ConsoleReader> console =
              consoles.size() > known ? Optional.of(consoles.getLast()) : Optional.empty();
          return console
              .flatMap(one -> VerifyChecks.boot(one.log(), acknowledged))
              .orElseGet(() -> starting(site, namespace, console, events));
        });
    return consoles.getLast();
  }

  /** Follows the VM's pod if that is new, and says why no guest has reported. */
  private VerifyState starting(
      ApiServer site,
      String namespace,
      Optional<ConsoleReader> console,
      Supplier<List<JsonNode>> events) {
    for (JsonNode pod : launcherPods(site, namespace)) {
      String name = pod.at("/metadata/name").asText();
      if (consoles.stream().noneMatch(known -> known.pod().equals(name))) {
        consoles.add(ConsoleReader.start(site, namespace, name));
      }
      Optional<VerifyState> obstacle = VerifyChecks.volumeObstacle(pod, events.get());
      if (obstacle.isPresent()) {
        return obstacle.get();
      }
    }
    JsonNode vm = site.get(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, namespace, run.name()));
    return console
        .flatMap(ConsoleReader::problem)
        .filter(_ -> vm.at("/status/printableStatus").asText().equals("Running"))
        .<VerifyState>map(why -> new VerifyState.Blocked("cannot read the console log: " + why))
        .orElseGet(() -> VerifyChecks.starting(vm));
  }

  private List<JsonNode> launcherPods(ApiServer site, String namespace) {
    String pods =
        ApiServer.path(ResourceKind.POD, namespace) + "?labelSelector=kubevirt.io/created-by%3D";
    return site.find(ApiServer.path(ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace, run.name()))
        .map(vmi -> site.get(pods + vmi.at("/metadata/uid").asText()))
        .map(list -> list.path("items").valueStream().toList())
        .orElse(List.of());
  }

  private ConsoleReader console() {
    return Objects.requireNonNull(current);
  }

  /**
   * Adds the last warning to a failure, because the cleanup deletes the objects that explain it.
   */
  private void waitWithEvents(Supplier<List<JsonNode>> events, Supplier<VerifyState> observation) {
    try {
      wait.until(observation);
    } catch (Failure e) {
      if (!wait.isCancelled()) {
        VerifyChecks.latest(events.get())
            .filter(event -> !e.sentence().contains(event))
            .ifPresent(event -> report.warn("Last warning Event: " + event));
      }
      throw e;
    }
  }

  /** The run's Warning Events; none if they cannot be read. */
  private Supplier<List<JsonNode>> warningEvents(ApiServer site, String namespace) {
    if (!RbacPermission.to("list", ResourceKind.EVENT).isGranted(site, namespace)) {
      return List::of;
    }
    String path = ApiServer.path(ResourceKind.EVENT, namespace) + "?fieldSelector=type%3DWarning";
    return () -> {
      try {
        return site.get(path)
            .path("items")
            .valueStream()
            .filter(event -> event.at("/involvedObject/name").asText().contains(run.name()))
            .toList();
      } catch (Failure e) {
        return List.of();
      }
    };
  }

  /** Creates an object at the primary site, and returns its path. */
  private String create(ResourceKind kind, ObjectNode manifest) {
    run.primary().create(ApiServer.path(kind, run.namespace()), manifest);
    return ApiServer.path(kind, run.namespace(), manifest.at("/metadata/name").asText());
  }

  @Override
  public void close() {
    consoles.forEach(ConsoleReader::close);
  }
}
