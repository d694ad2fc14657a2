package io.siterecovery.model;

import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.LastContact;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds up the losses of several groups. The total claims only what holds for each of them. */
public final class DataLosses {

  /** Nodes whose last reports are further apart did not lose power together. */
  public static final Duration SAME_OUTAGE = Duration.ofSeconds(15);

  public static DataLoss total(Collection<DataLoss> losses) {
    List<DataLoss> lossy = losses.stream().filter(l -> !l.verdict().equals("NoLoss")).toList();
    Optional<List<Long>> bounds = ofAll(lossy, l -> l.verdict().equals("Lossy") ? l.bytes() : null);
    long counted =
        lossy.stream().flatMap(l -> Stream.ofNullable(l.countedBytes())).mapToLong(n -> n).sum();
    boolean inFlightOnly =
        !lossy.isEmpty()
            && lossy.stream().allMatch(l -> DataLoss.IN_FLIGHT_ONLY.equals(l.measurement()));
    Optional<LastContact> contact =
        ofAll(lossy, DataLoss::lastContact).flatMap(DataLosses::together);
    // A group with a known loss rules out "none if the site lost power".
    boolean open = lossy.stream().allMatch(l -> l.measuredAt() == null && l.bytes() == null);
    return FailoverStatusDataLossBuilder.builder()
        .verdict(lossy.isEmpty() ? "NoLoss" : bounds.isPresent() ? "Lossy" : "Unknown")
        .bytes(bounds.map(all -> all.stream().mapToLong(n -> n).sum()).orElse(null))
        .since(
            ofAll(lossy, DataLoss::since)
                .flatMap(all -> all.stream().min(Instant::compareTo))
                .orElse(null))
        .countedBytes(counted == 0 ? null : counted)
        .lastContact(
            contact
                .map(c -> new LastContact(c.cluster(), c.time(), c.inSync() && open))
                .orElse(null))
        .measurement(inFlightOnly ? DataLoss.IN_FLIGHT_ONLY : null)
        .build();
  }

  /** The last contact of all these disks or groups; empty unless they were lost together. */
  public static Optional<LastContact> together(List<LastContact> contacts) {
    return contacts.stream()
        .min(Comparator.comparing(LastContact::time))
        .filter(first ->
            contacts.stream()
                .allMatch(c ->
                    c.cluster().equals(first.cluster())
                        && !c.time().isAfter(first.time().plus(SAME_OUTAGE))))
        .map(first ->
            new LastContact(
                first.cluster(), first.time(), contacts.stream().allMatch(LastContact::inSync)));
  }

  /** Empty if any of the losses lacks the value. */
  private static <T> Optional<List<T>> ofAll(
      List<DataLoss> losses, Function<DataLoss, @Nullable T> value) {
    List<T> values = losses.stream().map(value).filter(Objects::nonNull).toList();
    return values.size() == losses.size() ? Optional.of(values) : Optional.empty();
  }

  private DataLosses() {}
}
