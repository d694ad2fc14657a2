package io.siterecovery.common;

import io.siterecovery.model.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Snapshots of a VM's disks that belong together.
 *
 * @param snapshots by the name of the disk; a disk may be missing
 */
public record RestorePoint<S extends RestorePoint.Part>(Map<String, S> snapshots) {

  /** The snapshot of one disk. */
  public interface Part {

    /** When it was taken, by the clock of LINSTOR's controller. */
    Instant at();
  }

  /** KubeVirt takes the disks one after another, and by default gives up after this time. */
  public static final Duration MAX_SPREAD = Duration.ofMinutes(5);

  private record Entry<S>(String disk, S snapshot) {}

  /**
   * A way to divide the first snapshots into points.
   *
   * @param doubtful the number of points that nothing but their times holds together
   */
  private record Division<S extends Part>(
      List<RestorePoint<S>> points, int doubtful, Duration spread) {

    static final Comparator<Division<?>> BEST_FIRST =
        Comparator.comparingInt((Division<?> one) -> one.points.size())
            .thenComparingInt(Division::doubtful)
            .thenComparing(Division::spread);

    Division<S> and(RestorePoint<S> point, boolean isRecorded) {
      return new Division<>(
          Stream.concat(points.stream(), Stream.of(point)).toList(),
          doubtful + (isRecorded ? 0 : 1),
          spread.plus(point.spread()));
    }
  }

  /**
   * Divides the snapshots into points, oldest first.
   *
   * <p>LINSTOR does not know which VirtualMachineSnapshot a snapshot belongs to, and that object
   * may be gone with its site. So only the times are left. Pairing each snapshot with its nearest
   * neighbor fails when two points follow closely: of a at 0 s, b at 6 s, a at 10 s and b at 16 s,
   * it would pair the middle two. Instead, this takes the division into the fewest points, and of
   * those the one that agrees best with the objects that are left, and whose points are tightest.
   *
   * @param isRecorded whether one VirtualMachineSnapshot has taken all of a point
   */
  public static <S extends Part> List<RestorePoint<S>> of(
      Map<String, List<S>> byDisk, Predicate<RestorePoint<S>> isRecorded) {
    List<Entry<S>> all =
        byDisk.entrySet().stream()
            .flatMap(disk -> disk.getValue().stream().map(one -> new Entry<>(disk.getKey(), one)))
            .sorted(
                Comparator.comparing((Entry<S> one) -> one.snapshot.at())
                    .thenComparing(Entry::disk))
            .toList();
    List<Division<S>> best = new ArrayList<>(List.of(new Division<>(List.of(), 0, Duration.ZERO)));
    for (int end = 0; end < all.size(); end++) {
      Instant earliest = all.get(end).snapshot.at().minus(MAX_SPREAD);
      Map<String, S> last = new HashMap<>();
      List<Division<S>> options = new ArrayList<>();
      for (int start = end; start >= 0; start--) {
        Entry<S> entry = all.get(start);
        if (entry.snapshot.at().isBefore(earliest)
            || last.put(entry.disk, entry.snapshot) != null) {
          break;
        }
        RestorePoint<S> point = new RestorePoint<>(Map.copyOf(last));
        options.add(best.get(start).and(point, isRecorded.test(point)));
      }
      best.add(Collections.min(options, Division.BEST_FIRST));
    }
    return best.getLast().points;
  }

  /** The time by which users name the point. */
  public Instant time() {
    return times().min(Comparator.naturalOrder()).orElseThrow().truncatedTo(ChronoUnit.SECONDS);
  }

  public Duration spread() {
    return Duration.between(
        times().min(Comparator.naturalOrder()).orElseThrow(),
        times().max(Comparator.naturalOrder()).orElseThrow());
  }

  /** For example "4 s apart"; empty if they are from one instant. */
  public Optional<String> apart() {
    return spread().isZero()
        ? Optional.empty()
        : Optional.of(DurationText.of(Math.ceilDiv(spread().toMillis(), 1000)) + " apart");
  }

  public List<String> lacking(Collection<String> disks) {
    return disks.stream().filter(disk -> !snapshots.containsKey(disk)).toList();
  }

  /** How far a snapshot is from the nearest one of this point. */
  public Duration distance(Part other) {
    return times()
        .map(at -> Duration.between(at, other.at()).abs())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private Stream<Instant> times() {
    return snapshots.values().stream().map(Part::at);
  }
}
