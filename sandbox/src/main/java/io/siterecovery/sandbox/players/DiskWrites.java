package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Counts the writes of each VM's guest, and those that each disk has. A guest that starts on a disk
 * without its last write has lost data.
 */
public final class DiskWrites implements WriteLog {

  private static final long NANOS_PER_WRITE = 10_000_000;

  private record Guest(Set<String> disks, long since, Object site) {}

  final BootDisks bootDisks = new BootDisks();

  private final Map<String, Guest> guests = new HashMap<>();
  private final Map<String, Long> written = new HashMap<>();
  private final Map<String, Long> content = new HashMap<>();
  private final Map<String, Set<String>> lastDisks = new HashMap<>();
  private final Map<String, Long> found = new HashMap<>();
  private final Map<String, String> copies = new HashMap<>();
  private final List<String> lost = new ArrayList<>();
  private final Supplier<List<String>> lostByDrbd;

  DiskWrites(Supplier<List<String>> lostByDrbd) {
    this.lostByDrbd = lostByDrbd;
  }

  @Override
  public synchronized void opened(String vm, String node, List<String> names, Object site) {
    Set<String> disks = Set.copyOf(names);
    Guest guest = guests.get(vm);
    if (guest != null && guest.disks().equals(disks) && guest.site().equals(site)) {
      return;
    }
    account(vm);
    long all = written.getOrDefault(vm, 0L);
    Set<String> before = lastDisks.put(vm, disks);
    // A disk that is added to all earlier ones never had their writes.
    for (String disk : before != null && disks.containsAll(before) ? before : disks) {
      long has = content.getOrDefault(disk, 0L);
      if (has < all) {
        lost.add("%s started on %s with write %d of %d".formatted(vm, disk, has, all));
      }
    }
    found.put(vm, disks.stream().mapToLong(d -> content.getOrDefault(d, 0L)).min().orElse(0));
    // The copy of a VM continues from its snapshot.
    disks.forEach(disk -> written.merge(vm, content.getOrDefault(disk, 0L), Math::max));
    guests.put(vm, new Guest(disks, System.nanoTime(), site));
  }

  @Override
  public synchronized void copied(String vm, String identity) {
    if (!identity.equals(copies.put(vm, identity))) {
      guests.remove(vm);
      written.remove(vm);
    }
  }

  @Override
  public synchronized void closed(String vm, Object site) {
    Guest guest = guests.get(vm);
    if (guest != null && guest.site().equals(site)) {
      account(vm);
      guests.remove(vm);
    }
  }

  /** Two names stand for one disk, which has the writes that were counted under either. */
  synchronized void merge(String from, String to) {
    List.copyOf(guests.keySet()).forEach(this::account);
    content.merge(to, content.getOrDefault(from, 0L), Math::max);
    bootDisks.merge(from, to);
  }

  /** Copies the content of a disk to another one. */
  synchronized void copy(String from, String to) {
    List.copyOf(guests.keySet()).forEach(this::account);
    content.put(to, content.getOrDefault(from, 0L));
    bootDisks.copy(from, to);
  }

  /** Records a loss that DRBD does not notice. */
  synchronized void corrupted(String how) {
    lost.add(how);
  }

  @Override
  public synchronized long of(String vm) {
    account(vm);
    return written.getOrDefault(vm, 0L);
  }

  /** The last write that all disks of a VM had when its guest last started; 0 if it never has. */
  public synchronized long foundAtStart(String vm) {
    return found.getOrDefault(vm, 0L);
  }

  @Override
  public synchronized Map<String, Long> all() {
    List.copyOf(guests.keySet()).forEach(this::account);
    return new TreeMap<>(written);
  }

  @Override
  public synchronized List<String> lost() {
    return Stream.concat(lost.stream(), lostByDrbd.get().stream()).toList();
  }

  private void account(String vm) {
    Guest guest = guests.get(vm);
    if (guest == null) {
      return;
    }
    long now = System.nanoTime();
    // At least one, because a copy made before this moment lacks a write.
    long fresh = 1 + (now - guest.since()) / NANOS_PER_WRITE;
    long all = written.merge(vm, fresh, Long::sum);
    guest.disks().forEach(disk -> content.put(disk, all));
    guests.put(vm, new Guest(guest.disks(), now, guest.site()));
  }
}
