package io.siterecovery.agent.core;

import io.siterecovery.agent.core.EventLine.DumpEnd;
import io.siterecovery.agent.core.EventLine.Helper;
import io.siterecovery.agent.core.EventLine.ModuleUnloaded;
import io.siterecovery.agent.core.EventLine.ObjectLine;
import io.siterecovery.agent.core.EventLine.Renamed;
import io.siterecovery.agent.core.EventLine.Skipped;
import io.siterecovery.agent.core.EventLine.Unparsed;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node as one stream has reported it.
 *
 * <p>It publishes nothing before the stream has reported everything that exists, because a partial
 * resource could look complete. The lines of a kernel event are applied together, because the first
 * ones are only consistent with the last.
 */
public final class NodeView {

  /**
   * Changes since the last call.
   *
   * @param states by resource; absent: the resource was removed
   * @param demoted resources with a role that became Secondary, here or at a peer
   * @param reconfigured whether options may have changed
   * @param interrupted whether a connection has stopped carrying writes
   */
  public record Changes(
      Map<String, Optional<DrbdResourceState>> states,
      Set<String> demoted,
      boolean reconfigured,
      boolean interrupted) {}

  /** A connection of a resource, with the node ID of its peer. */
  public record Link(String resource, int peer) {}

  /** The effect of a line, for the reader of the stream. */
  public enum Reading {
    MERGED,
    /** The kernel called a handler for a problem that users should know. */
    ALARM,
    UNUSABLE,
    /** The first unusable line of its shape. */
    UNUSABLE_NEW_SHAPE,
    /** Messages were lost. Only a new stream has the correct state. */
    STREAM_BROKEN,
    /** The DRBD module was unloaded, so all reported objects are gone. */
    MODULE_UNLOADED
  }

  private final String node;
  private final String incarnation;
  private final UnparsedLines unparsed;
  private final UnrepairedLinks unrepaired;
  private final ResourceTable table = new ResourceTable();
  private final KernelEvent open = new KernelEvent();
  private final Map<String, ResourceMemory> memories = new HashMap<>();
  private final Map<String, DrbdResourceState> published = new HashMap<>();
  private final SequencedSet<String> generationsDue = new LinkedHashSet<>();
  private Map<String, ResourceOptions> options = Map.of();

  public NodeView(String node, String incarnation, UnparsedLines unparsed) {
    this(node, incarnation, unparsed, new UnrepairedLinks());
  }

  private NodeView(
      String node, String incarnation, UnparsedLines unparsed, UnrepairedLinks unrepaired) {
    this.node = node;
    this.incarnation = incarnation;
    this.unparsed = unparsed;
    this.unrepaired = unrepaired;
  }

  /** The empty view of the next stream. It keeps what is known about differing disks. */
  public NodeView next(String nextIncarnation) {
    if (complete()) {
      unrepaired.remember(names().stream().flatMap(name -> state(name).stream()).toList());
    }
    return new NodeView(node, nextIncarnation, unparsed, unrepaired);
  }

  /** Takes the last states of the agent's previous run, for what they say about differing disks. */
  public void inherit(Collection<DrbdResourceState> earlier) {
    unrepaired.remember(earlier);
    if (complete()) {
      settle();
      names().forEach(name -> observe(name, null));
    }
  }

  /** Records where a verify that the agent has just started began. */
  public void verifyStarted(String resource, int peer, long bytes) {
    state(resource).stream()
        .flatMap(state -> state.volumes().stream())
        .forEach(
            volume -> memory(resource).sync(peer).bitmap(volume.volume()).verifyStartedAt(bytes));
  }

  /**
   * Reads a line.
   *
   * @param received time for a line without a timestamp; absent if unknown
   */
  public Reading read(String line, @Nullable Instant received) {
    EventLine event = EventLineParser.parse(line);
    switch (event) {
      case Unparsed damaged -> {
        table.apply(damaged);
        return unusable(damaged.shape());
      }
      case Skipped skipped -> {
        table.apply(skipped);
        return Reading.STREAM_BROKEN;
      }
      case ModuleUnloaded unloaded -> {
        table.apply(unloaded);
        return Reading.MODULE_UNLOADED;
      }
      case DumpEnd end -> {
        settle();
        table.apply(end);
        table.names().forEach(name -> observe(name, time(end, received)));
        return Reading.MERGED;
      }
      case ObjectLine object -> take(object, received);
      case Renamed renamed -> take(renamed, received);
      case Helper helper -> {
        table.apply(helper);
        return isAlarm(helper) ? Reading.ALARM : Reading.MERGED;
      }
    }
    return Reading.MERGED;
  }

  /** Counts a line that could not be parsed. */
  public Reading unusable(String shape) {
    return unparsed.count(shape) ? Reading.UNUSABLE_NEW_SHAPE : Reading.UNUSABLE;
  }

  /** Applies the open kernel event, because none of its lines are missing. */
  public void settle() {
    Instant at = open.at();
    Set<String> touched = new LinkedHashSet<>();
    for (EventLine line : open.take()) {
      if (line instanceof Renamed renamed) {
        rename(renamed);
        touched.add(renamed.newName());
      } else if (line instanceof ObjectLine object) {
        touched.add(object.id().resource());
      }
      table.apply(line);
    }
    touched.forEach(name -> observe(name, at));
  }

  /** Whether a kernel event is open that may have further lines. */
  public boolean isOpen() {
    return !open.isEmpty();
  }

  /** Applies the statistics from a separate dump. */
  public void applyStatistics(String dump, @Nullable Instant at) {
    settle();
    Set<String> touched = new LinkedHashSet<>();
    dump.lines()
        .map(EventLineParser::parse)
        .filter(ObjectLine.class::isInstance)
        .map(ObjectLine.class::cast)
        .forEach(line -> {
          table.applyStatistics(line);
          touched.add(line.id().resource());
        });
    touched.forEach(name -> observe(name, at));
  }

  /** Records that all statistics were requested at that time and have been read. */
  public void sampled(Instant at) {
    memories.values().forEach(memory -> memory.sampled(at));
  }

  /** Sets the options of the node's resources. Those of a missing resource are unknown. */
  public void configured(Map<String, ResourceOptions> found) {
    Map<String, ResourceOptions> before = options;
    options = Map.copyOf(found);
    for (String name : table.names()) {
      ResourceOptions now = options.get(name);
      if (now == null ? before.containsKey(name) : !now.equals(before.get(name))) {
        table.touch(name);
        observe(name, null);
      }
    }
  }

  /** The next generation that must be read, if there is one. */
  public Optional<GenerationWatch.Query> generationDue() {
    while (!generationsDue.isEmpty()) {
      String name = generationsDue.removeFirst();
      Optional<GenerationWatch.Query> due =
          Optional.ofNullable(memories.get(name)).flatMap(memory -> memory.generations().due(name));
      if (due.isPresent()) {
        // To the end of the queue, so that a busy resource does not starve the others.
        generationsDue.add(name);
        return due;
      }
    }
    return Optional.empty();
  }

  /** Takes the output of {@code drbdsetup get-gi}; it is empty if the command failed. */
  public void generationRead(GenerationWatch.Query query, String output) {
    ResourceMemory memory = memories.get(query.resource());
    if (memory != null) {
      memory.generations().onResponse(query, output);
      table.touch(query.resource());
    }
  }

  public boolean complete() {
    return table.complete();
  }

  public Set<String> names() {
    return table.names();
  }

  /**
   * Whether a change may have been lost since the last call. The kernel's state must then be
   * compared.
   */
  public boolean takeNeedsRecheck() {
    return table.takeNeedsRecheck();
  }

  /** One connection for each address, without its port, that DRBD uses on this node. */
  public Map<String, Link> linksByLocalAddress() {
    Map<String, Link> links = new HashMap<>();
    for (String name : table.names()) {
      Objects.requireNonNull(table.resource(name))
          .peers
          .forEach((id, peer) ->
              peer.localAddresses()
                  .forEach(address -> links.putIfAbsent(address, new Link(name, id))));
    }
    return links;
  }

  public UnknownTokens unknown() {
    return table.unknown();
  }

  /** The latest published state of a resource. */
  public Optional<DrbdResourceState> published(String resource) {
    return Optional.ofNullable(published.get(resource));
  }

  /** The latest published states. */
  public Collection<DrbdResourceState> states() {
    return List.copyOf(published.values());
  }

  /** The current state of a resource, even if the stream is not complete. */
  public Optional<DrbdResourceState> state(String name) {
    ResourceTable.Resource resource = table.resource(name);
    return resource == null
        ? Optional.empty()
        : Optional.of(
            StateProjection.of(node, incarnation, name, resource, options.get(name), memory(name)));
  }

  /** The resources whose state differs in another view of the same node, ignoring statistics. */
  public Set<String> differences(NodeView other) {
    Set<String> different = new TreeSet<>(names());
    different.addAll(other.names());
    different.removeIf(
        name -> state(name).map(PushedState::of).equals(other.state(name).map(PushedState::of)));
    return different;
  }

  /** The changes since the last call. */
  public Changes takeChanges() {
    Map<String, Optional<DrbdResourceState>> states = new LinkedHashMap<>();
    Set<String> demoted = new LinkedHashSet<>();
    boolean reconfigured = false;
    boolean interrupted = false;
    if (!complete()) {
      return new Changes(states, demoted, false, false);
    }
    for (String name : table.takeChanged()) {
      Optional<DrbdResourceState> now = state(name);
      DrbdResourceState before =
          now.isPresent() ? published.put(name, now.get()) : published.remove(name);
      if (now.isEmpty() ? before != null : !now.get().equals(before)) {
        states.put(name, now);
      }
      if (now.isPresent()) {
        reconfigured |= Transitions.mayBeReconfigured(before, now.get());
        interrupted |= before != null && Transitions.interrupted(before, now.get());
        if (before != null && Transitions.demoted(before, now.get())) {
          demoted.add(name);
        }
      }
    }
    return new Changes(states, demoted, reconfigured, interrupted);
  }

  private void take(EventLine line, @Nullable Instant received) {
    if (!complete()) {
      table.apply(line);
      return;
    }
    if (!open.goesOnWith(line)) {
      settle();
    }
    open.add(line, open.isEmpty() ? time(line, received) : null);
  }

  private void rename(Renamed line) {
    ResourceMemory memory = memories.remove(line.resource());
    if (memory != null) {
      memories.put(line.newName(), memory);
    }
  }

  private void observe(String name, @Nullable Instant at) {
    ResourceTable.Resource resource = table.resource(name);
    if (resource == null) {
      memories.remove(name);
    } else {
      memory(name).observe(resource, options.get(name), at);
      if (complete() && unrepaired.handOver(name, resource, memory(name))) {
        memory(name).observe(resource, options.get(name), at);
        table.touch(name);
      }
      if (memory(name).generations().due(name).isPresent()) {
        generationsDue.add(name);
      }
    }
  }

  private ResourceMemory memory(String name) {
    return memories.computeIfAbsent(name, none -> new ResourceMemory());
  }

  private static boolean isAlarm(Helper helper) {
    return helper.status() == null
        && (helper.handler().is(Handler.SPLIT_BRAIN)
            || helper.handler().is(Handler.QUORUM_LOST)
            || helper.handler().is(Handler.PRI_LOST)
            || helper.handler().is(Handler.LOCAL_IO_ERROR));
  }

  private static @Nullable Instant time(EventLine line, @Nullable Instant received) {
    String at = line.at();
    if (at == null) {
      return received;
    }
    try {
      return OffsetDateTime.parse(at).toInstant();
    } catch (DateTimeException e) {
      return received;
    }
  }
}
