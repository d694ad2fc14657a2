package io.siterecovery.pgctl.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Snapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestorePointTest {

  private static final Instant NIGHT = Instant.parse("2027-01-09T03:00:00Z");
  private static final int DAY = 86_400;

  @ParameterizedTest
  @CsvSource({
    "0 86400, 4 86403, 0+4 86400+86403",
    "0 10, 6 16, 0+6 10+16",
    "0 10, -60 6 16, -60 0+6 10+16",
    "-60 0, 3, -60 0+3",
    "0, 301, 0 301",
    "0 86400, 86401, 0 86400+86401"
  })
  void snapshots_of_two_disks_are_paired_by_their_times(String root, String data, String points) {
    assertThat(
            RestorePoint.of(Map.of("root", snapshots(root), "data", snapshots(data)), _ -> false))
        .extracting(point ->
            point.snapshots().values().stream()
                .sorted(Comparator.comparing(Snapshot::at))
                .map(Snapshot::name)
                .collect(Collectors.joining("+")))
        .containsExactly(points.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "2027-01-09T03:00Z, 40",
    "2027-01-09T03:00:04Z, 4",
    "2027-01-09T03:00:39Z, 4",
    "2027-01-09 03:02:00 UTC, 40",
    "2027-01-09T04:00+01:00, 40",
    "latest, 86404"
  })
  void a_time_selects_the_last_point_that_is_not_later(String time, int seconds) {
    assertThat(select(time, List.of("root")).time()).isEqualTo(NIGHT.plusSeconds(seconds));
  }

  @Test
  void a_point_of_several_disks_says_how_far_apart_they_are() {
    assertThat(
            RestorePoint.of(
                Map.of("root", snapshots("0 86400"), "data", snapshots("4")), _ -> false))
        .extracting(point -> point.apart().orElse(""))
        .containsExactly("4 s apart", "");
  }

  @Test
  void a_time_far_from_any_point_names_its_neighbors() {
    assertThatThrownBy(() -> select("2027-01-10T02:59Z", List.of("root")))
        .hasMessageEndingWith("2027-01-09T03:00:40Z and 2027-01-10T03:00:04Z");
    assertThatThrownBy(() -> select("2027-01-01T00:00Z", List.of("root")))
        .hasMessageEndingWith("The nearest: 2027-01-09T03:00:04Z");
  }

  @Test
  void a_point_that_lacks_a_disk_is_refused_with_the_way_out() {
    assertThatThrownBy(() -> select("latest", List.of("root", "data")))
        .hasMessageContainingAll("disk data has no snapshot", "--disk root");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-09T03:00", "2027-01-09", "yesterday", ""})
  void a_time_needs_its_zone(String time) {
    assertThatThrownBy(() -> new AtOption().convert(time)).hasMessageContaining("with its zone");
  }

  private static RestorePoint<Snapshot> select(String time, List<String> disks) {
    return AtOption.select(
        new AtOption().convert(time),
        RestorePoint.of(Map.of("root", snapshots("4 40 " + (DAY + 4))), _ -> false),
        disks);
  }

  private static List<Snapshot> snapshots(String seconds) {
    return Stream.of(seconds.split(" ", -1))
        .map(at ->
            new Snapshot(
                "r",
                at,
                Snapshot.State.SUCCESSFUL,
                Set.of("n"),
                Optional.of(NIGHT.plusSeconds(Long.parseLong(at))),
                Map.of(),
                Optional.empty()))
        .toList();
  }
}
