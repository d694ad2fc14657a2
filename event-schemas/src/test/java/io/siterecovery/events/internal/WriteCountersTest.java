package io.siterecovery.events.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventType;
import io.siterecovery.events.drbd.DrbdResourceState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteCountersTest {

  /** A Primary that has lost n2, and still replicates to n3. */
  private static final String REPORT =
      """
      {node: n1, resource: r0, incarnation: run1, sequence: 7, observedAt: "2026-01-01T00:00:00Z",
       role: Primary, suspended: [], mayPromote: false,
       volumes: [{volume: 0, disk: UpToDate, quorum: true, open: true, upperPending: 2}],
       peers: [
        {name: n2, nodeId: 1, connection: Connecting, role: Unknown, inSync: false,
         volumes: [{volume: 0, replication: Off, peerDisk: DUnknown, resyncSuspended: [],
                    outOfSyncBytes: 4096, verifyNeeded: false,
                    generation: {currentUuid: AA, bitmapUuid: BB, writtenKib: 4}}]},
        {name: n3, nodeId: 2, connection: Connected, role: Secondary, apInFlightBytes: 512,
         volumes: [{volume: 0, replication: Established, peerDisk: UpToDate, resyncSuspended: [],
                    outOfSyncBytes: 16, pending: 3, unacked: 5}]}]}\
      """;

  @ParameterizedTest
  @CsvSource({
    "sequence: 7, sequence: 8",
    "upperPending: 2, upperPending: 0",
    "outOfSyncBytes: 4096, outOfSyncBytes: 8192",
    "writtenKib: 4, writtenKib: 8",
    "apInFlightBytes: 512, apInFlightBytes: 0",
    "pending: 3, pending: 0",
    "unacked: 5, unacked: 0"
  })
  void writes_move_these(String was, String is) throws Exception {
    assertThat(onlyCounters(REPORT, was, is)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "outOfSyncBytes: 4096, outOfSyncBytes: 0",
    "outOfSyncBytes: 4096, outOfSyncBytes: null",
    "outOfSyncBytes: 16, outOfSyncBytes: 32",
    "upperPending: 2, upperPending: null",
    "incarnation: run1, incarnation: run2",
    "' suspended: []', ' suspended: [user]'",
    "quorum: true, quorum: false",
    "open: true, open: false",
    "' disk: UpToDate', ' disk: Failed'",
    "connection: Connecting, connection: StandAlone",
    "inSync: false, inSync: true",
    "verifyNeeded: false, verifyNeeded: true",
    "currentUuid: AA, currentUuid: CC"
  })
  void decisions_depend_on_these(String was, String is) throws Exception {
    assertThat(onlyCounters(REPORT, was, is)).isFalse();
    assertThat(onlyCounters(REPORT.replace(was, is), is, was)).isFalse();
  }

  @Test
  void the_counters_of_a_stopped_vm_are_what_a_failover_waits_for() throws Exception {
    String stopped = REPORT.replace("role: Primary", "role: Secondary");
    assertThat(onlyCounters(stopped, "pending: 3", "pending: 0")).isFalse();
  }

  @Test
  void the_vm_may_run_on_a_peer() throws Exception {
    String atPeer =
        REPORT
            .replace("role: Primary", "role: Secondary")
            .replace("Connected, role: Secondary", "Connected, role: Primary");
    assertThat(onlyCounters(atPeer, "writtenKib: 4", "writtenKib: 8")).isTrue();
  }

  private static boolean onlyCounters(String report, String was, String is) throws Exception {
    assertThat(report).contains(was);
    return WriteCounters.areAllThatChanged(read(report), read(report.replace(was, is)));
  }

  private static DrbdResourceState read(String report) throws EventCodec.Unreadable {
    String json = report.replaceAll("(?<![\\w\"])(?!true|false|null)[A-Za-z]\\w*", "\"$0\"");
    return (DrbdResourceState)
        EventCodec.decode(EventType.DRBD_RESOURCE.type(), json.getBytes(UTF_8));
  }
}
