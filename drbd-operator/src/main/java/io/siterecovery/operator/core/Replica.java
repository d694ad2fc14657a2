package io.siterecovery.operator.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.agent.core.EventLine;
import io.siterecovery.agent.core.EventLineParser;
import io.siterecovery.agent.core.ObjectId;
import io.siterecovery.agent.core.Replay;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A resource as this node's kernel has it. It may be configured only in part. */
public record Replica(DrbdResourceState state, List<ObjectId.Path> paths) {

  /** The command whose output {@link #parse} reads. */
  public static final List<String> DUMP =
      List.of("drbdsetup", "events2", "--now", "--statistics", "all");

  /** All resources by name; empty if the dump is incomplete, because then any may be missing. */
  public static Optional<Map<String, Replica>> parse(String dump) {
    Replay replay = new Replay();
    byte[] bytes = dump.getBytes(UTF_8);
    replay.feed(bytes, bytes.length);
    replay.end();
    if (!replay.view().complete() || replay.view().takeNeedsRecheck()) {
      return Optional.empty();
    }
    List<ObjectId.Path> paths =
        dump.lines()
            .map(EventLineParser::parse)
            .<ObjectId.Path>mapMulti((line, next) -> {
              if (line instanceof EventLine.ObjectLine object
                  && object.id() instanceof ObjectId.Path path) {
                next.accept(path);
              }
            })
            .toList();
    Map<String, Replica> all = new TreeMap<>();
    replay
        .states()
        .forEach((name, state) ->
            all.put(
                name,
                new Replica(
                    state, paths.stream().filter(p -> p.resource().equals(name)).toList())));
    return Optional.of(all);
  }

  Optional<DrbdResourceState.Volume> device() {
    return state.volumes().stream().findFirst();
  }

  Optional<DrbdResourceState.Peer> peer() {
    return state.peers().stream().findFirst();
  }

  boolean has(DiskState disk) {
    return device().filter(device -> device.disk().is(disk)).isPresent();
  }

  /** Only a Diskless device may be attached: a second attach crashes the kernel of DRBD 9.3. */
  boolean isAttached() {
    return device().isPresent() && !has(DiskState.DISKLESS);
  }

  boolean isPrimary() {
    return state.role().is(Role.PRIMARY);
  }

  /** Before drbd-utils 9.29 only the role shows that the device is open. */
  public boolean isInUse() {
    return device().map(DrbdResourceState.Volume::open).orElseGet(this::isPrimary);
  }
}
