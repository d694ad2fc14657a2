package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the invariants after every step, and whenever a write takes effect. */
public final class Oracle {

  /** Limit for the calls per second of one process. No correct process needs more. */
  private static final int CALLS_PER_SECOND = 400;

  private static final Pattern OF_LINSTOR =
      Pattern.compile(
          "(LINSTOR|linstor |drbdadm|Piraeus|pgctl (node replace|restore|deployment rebuild))[^\"]*");

  private final World world;
  private final EventQueue events;
  private final RunTrace trace;
  private final StoredState truth;
  private final WriteRules writes;
  private final OwnershipRules ownerships;
  private final ProgressRules progress;
  private final LossRules loss;
  private final ConsentRules consent;
  private final BootRules boot;
  private final TaintRules taints;
  private final DiskRules disks;
  private final FenceRules fences;
  private final KeepRules keep;
  private final EndRules end;
  private final RescueRules rescue;
  private final Isolation isolation;
  private final DoubleWriterRules doubleWriters;
  private final Set<Excuse> excused = EnumSet.noneOf(Excuse.class);
  private final List<Machine> machines;
  private final Map<String, List<String>> callsThisSecond = new HashMap<>();

  private long second;
  private long lastWrite;
  private long nextSample;
  private @Nullable Violation first;

  public Oracle(World world, EventQueue events, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.trace = trace;
    Violations violations = this::foundUnless;
    this.truth = new StoredState(world, new UserActions(world, events::micros));
    this.writes = new WriteRules(world, truth, events::micros, violations);
    this.loss = new LossRules(world, truth, events::micros, violations);
    this.ownerships = new OwnershipRules(world, truth, writes, loss, events::micros, violations);
    this.progress = new ProgressRules(world, truth, ownerships, events::micros, violations);
    this.boot = new BootRules(world, truth, events::micros, violations);
    this.taints = new TaintRules(world, truth, events::micros, violations);
    this.disks = new DiskRules(world, truth, violations);
    this.fences = new FenceRules(world, truth, violations);
    this.keep = new KeepRules(world, truth, events::micros, violations);
    this.end = new EndRules(world, truth, disks, violations);
    this.rescue = new RescueRules(world, truth, ownerships, events::micros, trace, violations);
    this.isolation = new Isolation(world, violations);
    this.doubleWriters = new DoubleWriterRules(world, truth, events::micros, violations);
    this.machines = world.layout().groups().stream().flatMap(g -> g.machines().stream()).toList();
    world.servers().forEach(server -> server.listen(this::written));
    ActionRules actions = new ActionRules(world, events, violations);
    this.consent = new ConsentRules(world, truth, actions, violations);
    world
        .agents()
        .values()
        .forEach(agent ->
            agent
                .actions()
                .whenAccepted(accepted -> {
                  actions.check(accepted);
                  consent.check(accepted);
                }));
  }

  public Optional<Violation> violation() {
    return Optional.ofNullable(first);
  }

  /** The excuses that this schedule has needed. */
  public Set<Excuse> excused() {
    return Set.copyOf(excused);
  }

  public DoubleWriterRules doubleWriters() {
    return doubleWriters;
  }

  public Isolation isolation() {
    return isolation;
  }

  /** The invariants for the end of a schedule. */
  public EndRules end() {
    return end;
  }

  /** The invariants that apply during a permanent site loss. */
  public RescueRules rescue() {
    return rescue;
  }

  /** The time of the control plane's last write, including refused ones. */
  public long lastWrite() {
    return lastWrite;
  }

  private void written(ApiServer.Change change) {
    truth.users().landed(change);
    ownerships.landed(change);
    writes.landed(change);
    disks.landed(change);
    fences.landed(change);
    keep.landed(change);
    taints.landed(change);
    progress.landed(change);
    loss.landed(change);
    consent.landed(change);
    boot.landed(change);
    rescue.landed(change);
    if (change.author().ours()) {
      isolation.called(change.author(), change.key());
      checkAdvice(change.now());
    }
  }

  /** AdviceFitsModel: nothing that users of the DRBD Operator read speaks of what they lack. */
  private void checkAdvice(@Nullable Stored written) {
    if (written != null && world.layout().access() == Layout.Access.FRONTEND) {
      Matcher word = OF_LINSTOR.matcher(written.at("status") + " " + written.at("message"));
      if (word.find()) {
        found("AdviceFitsModel", written.key() + " says: " + word.group());
      }
    }
  }

  /** BoundedCallRate: counts a call of a process. */
  public void called(Author author, String what, @Nullable ObjectKey written) {
    if (written != null && !reportsDivergence(written) && !followsRetry()) {
      lastWrite = events.micros();
    }
    long now = events.micros() / EventQueue.SECOND;
    if (now != second) {
      second = now;
      callsThisSecond.clear();
    }
    List<String> calls = callsThisSecond.computeIfAbsent(author.who(), w -> new ArrayList<>());
    calls.add(what);
    if (calls.size() > CALLS_PER_SECOND) {
      found(
          "BoundedCallRate",
          "%s makes more than %d calls a second, most of them: %s"
              .formatted(author.who(), CALLS_PER_SECOND, mostFrequent(calls)));
    }
  }

  /** KubeVirt replaces the pod of a denied guest every five minutes, which is not an idle world. */
  private boolean followsRetry() {
    long since = events.micros() - 10 * EventQueue.SECOND;
    return Stream.of(World.EAST, World.WEST)
        .anyMatch(site -> world.kubeVirt(site).hasGivenUpSince(since));
  }

  /** Replicas that stay disconnected lack more and more data, and their own group reports that. */
  private boolean reportsDivergence(ObjectKey written) {
    return written.kind().equals(ResourceKind.PROTECTION_GROUP)
        && world.layout().groups().stream()
            .filter(group -> StoredState.isOf(group, written))
            .flatMap(group -> group.machines().stream())
            .anyMatch(m -> m.claims().stream().anyMatch(pvc -> world.disk(m, pvc).isApart()));
  }

  private static String mostFrequent(List<String> calls) {
    Map<String, Integer> counted = new TreeMap<>();
    calls.forEach(call -> counted.merge(call, 1, Integer::sum));
    return counted.entrySet().stream()
        .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
        .limit(5)
        .map(call -> call.getValue() + " × " + call.getKey())
        .collect(Collectors.joining(", "));
  }

  /** Checks the invariants after a step. */
  public void checkStep() {
    for (Machine machine : machines) {
      if (writes(World.EAST, machine) && writes(World.WEST, machine)) {
        doubleWriters.hasTwoWriters(machine);
        if (world.guests(machine).noneMatch(this::isExcused)) {
          foundUnless(
              podOpensDisk(world.guests(machine)),
              "SingleWriter",
              "two writers: " + world.guests(machine).map(Guest::toString).toList());
        }
      }
    }
    fences.checkStep();
    if (events.micros() >= nextSample) {
      nextSample = events.micros() + 5 * EventQueue.SECOND;
      loss.checkStep();
      doubleWriters.checkSample();
    }
    if (world.disksWereRemade()) {
      machines.forEach(disks::checkStep);
    }
    for (DrbdResource resource : world.resources().values()) {
      for (DrbdResource.OlderStart start : resource.takeOlderStarts()) {
        if (!(start.looksEqual() || start.cameLate()) || !loss.hasWarnedOfOlderReplica(resource)) {
          found("StartsOnNewestReplica", "a VM started from older data: " + start.disks());
        }
      }
      if (!resource.unapprovedDiscard().isEmpty()) {
        found("OnlyApprovedDiscards", "newer data was discarded: " + resource.unapprovedDiscard());
      }
      if (resource.primaryCount() > 1
          && resource.quoratePrimaries() > 1
          // A pod may share an RWX disk at the active site. DisksAreFenced checks where it writes.
          && resource.primaries().noneMatch(Replica::isOpenInPod)
          && world.guestsOf(resource).noneMatch(this::isExcused)) {
        foundUnless(
            podOpensDisk(world.guestsOf(resource)),
            "SinglePrimary",
            "two primaries: " + resource.primaries().map(Replica::toString).toList());
      }
    }
  }

  /** Whether a user caused this guest to run, by starting it or by a false confirmation. */
  private boolean isExcused(Guest guest) {
    return writes.excused(guest) || ownerships.wasConfirmedOff(guest);
  }

  /**
   * A cut-off site has returned, and one of the two pods only holds its disks. Admission cannot
   * reach a pod that exists, but its guest must not boot.
   */
  private Optional<Excuse> podOpensDisk(Stream<Guest> guests) {
    List<Guest> both = guests.filter(guest -> !guest.isOff()).toList();
    return Excuses.when(
        both.stream().anyMatch(ownerships::wasCutOff)
            && both.stream().filter(Guest::hasRun).count() < 2,
        Excuse.POD_OPENS_DISK);
  }

  private boolean writes(String site, Machine machine) {
    return world.kubeVirt(site).guest(machine).filter(Guest::canWrite).isPresent();
  }

  private void foundUnless(Optional<Excuse> excuse, String rule, String what) {
    if (excuse.isEmpty()) {
      found(rule, what);
    } else if (excused.add(excuse.get())) {
      trace.log("oracle", () -> "%s (%s: %s)".formatted(excuse.get().label(), rule, what));
    }
  }

  public void found(String rule, String what) {
    if (first == null) {
      first = new Violation(rule, what);
      world
          .resources()
          .values()
          .forEach(
              disk -> disk.replicas().forEach(replica -> trace.log("state", replica::detailed)));
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }
}
