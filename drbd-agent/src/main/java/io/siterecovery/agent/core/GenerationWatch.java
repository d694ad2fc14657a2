package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the generations of one resource relative to its disconnected peers. DRBD does not push
 * UUIDs, and reading them takes a process for each volume and peer. They are therefore read only
 * when they may have changed: after a change of state, and after the first write that follows it.
 */
public final class GenerationWatch {

  private static final Pattern UUIDS = Pattern.compile("([0-9A-F]{16}):([0-9A-F]{16}):");
  private static final int MAX_ATTEMPTS = 3;

  /**
   * A read of UUIDs that is due.
   *
   * @param round identifies results that a later change has made stale
   */
  public record Query(String resource, int peer, int volume, long round) {

    public List<String> arguments() {
      return List.of("get-gi", resource, String.valueOf(peer), String.valueOf(volume));
    }
  }

  private record Link(int peer, int volume) {}

  /** The part of the state whose change may start a new generation. */
  private record Basis(
      Word<Role> role, Word<DiskState> disk, List<Integer> connected, boolean standAlone) {}

  private static final class Tracked {
    @Nullable Basis basis;
    long writtenKib;
    boolean hasWritten;
    long round;
    int attemptsLeft;
    @Nullable Generation generation;
  }

  private Map<Link, Tracked> links = Map.of();
  private long rounds;

  /** Must be called after each complete kernel event, and after new statistics. */
  void observe(ResourceTable.Resource resource) {
    List<Integer> connected = new ArrayList<>();
    resource.peers.forEach((id, peer) -> {
      if (peer.attributes.is(Key.CONNECTION, ConnectionState.CONNECTED)) {
        connected.add(id);
      }
    });
    if (connected.size() == resource.peers.size()) {
      links = Map.of();
      return;
    }
    Map<Link, Tracked> present = new HashMap<>();
    resource.peers.forEach((id, peer) ->
        peer.volumes.forEach((number, remote) -> {
          Attributes local = resource.volumes.get(number);
          Long written = local == null ? null : local.amount(Key.WRITTEN);
          if (local == null
              || written == null
              || connected.contains(id)
              || local.is(Key.DISK, DiskState.DISKLESS)
              || remote.is(Key.PEER_CLIENT, true)) {
            return;
          }
          Link link = new Link(id, number);
          Tracked tracked = links.getOrDefault(link, new Tracked());
          present.put(link, tracked);
          Basis basis =
              new Basis(
                  resource.attributes.word(Role.class, Key.ROLE),
                  local.word(DiskState.class, Key.DISK),
                  connected,
                  peer.attributes.is(Key.CONNECTION, ConnectionState.STAND_ALONE));
          update(tracked, basis, written / 1024);
        }));
    links = present;
  }

  private void update(Tracked tracked, Basis basis, long writtenKib) {
    boolean changed = !basis.equals(tracked.basis);
    if (!changed && writtenKib == tracked.writtenKib) {
      return;
    }
    Generation known = tracked.generation;
    if (changed || !tracked.hasWritten || (known != null && !known.hasOwnWrites())) {
      tracked.round = ++rounds;
      tracked.attemptsLeft = MAX_ATTEMPTS;
    } else if (known != null && tracked.attemptsLeft == 0) {
      tracked.generation = new Generation(known.currentUuid(), known.bitmapUuid(), writtenKib);
    }
    tracked.basis = basis;
    tracked.writtenKib = writtenKib;
    tracked.hasWritten = !changed;
  }

  Optional<Query> due(String resource) {
    return links.entrySet().stream()
        .filter(entry -> entry.getValue().attemptsLeft > 0)
        .map(entry ->
            new Query(
                resource, entry.getKey().peer(), entry.getKey().volume(), entry.getValue().round))
        .findFirst();
  }

  /** Takes the output of a query; it is empty if the command failed. */
  void onResponse(Query query, String output) {
    Tracked tracked = links.get(new Link(query.peer(), query.volume()));
    if (tracked == null || tracked.round != query.round()) {
      return;
    }
    Matcher uuids = UUIDS.matcher(output);
    if (uuids.lookingAt()) {
      tracked.generation =
          new Generation(
              withoutRole(uuids.group(1)), withoutRole(uuids.group(2)), tracked.writtenKib);
      tracked.attemptsLeft = 0;
    } else {
      tracked.generation = null;
      tracked.attemptsLeft--;
    }
  }

  @Nullable Generation of(int peer, int volume) {
    Tracked tracked = links.get(new Link(peer, volume));
    return tracked == null ? null : tracked.generation;
  }

  private static String withoutRole(String uuid) {
    return "%016X".formatted(Long.parseUnsignedLong(uuid, 16) & ~1L);
  }
}
