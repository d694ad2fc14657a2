package io.siterecovery.common.linstor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.linstor.Replica.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaTest {

  private final ObjectNode reply = JsonNodeFactory.instance.objectNode();

  /** Each of linstor-server's Resource.Flags, with those that it implies. */
  @ParameterizedTest
  @CsvSource({
    "CLEAN, USABLE",
    "REACTIVATE, USABLE",
    "BACKUP_RESTORE, USABLE",
    "RESTORE_FROM_SNAPSHOT, USABLE",
    "AUTO_DISKFUL, USABLE",
    "DELETE, WITHDRAWN",
    "DRBD_DELETE, WITHDRAWN",
    "INACTIVE, WITHDRAWN",
    "INACTIVATING, WITHDRAWN",
    "INACTIVE INACTIVE_PERMANENTLY, WITHDRAWN",
    "INACTIVE EVICTED INACTIVE_BEFORE_EVICTION, WITHDRAWN",
    "EVACUATE, WITHDRAWN",
    "DISK_REMOVE_REQUESTED, WITHDRAWN",
    "DISK_REMOVING, WITHDRAWN",
    "DISK_ADD_REQUESTED, NOT_UP_TO_DATE",
    "DISK_ADDING, NOT_UP_TO_DATE",
    "DISKLESS DRBD_DISKLESS DISK_ADDING, DISKLESS",
    "DISKLESS DRBD_DISKLESS TIE_BREAKER, DISKLESS",
    "DISKLESS NVME_INITIATOR, DISKLESS",
    "DISKLESS EBS_INITIATOR, DISKLESS"
  })
  void the_flags_overrule_the_disk_state(String flags, State expected) {
    volume("UpToDate");
    List.of(flags.split(" ", -1)).forEach(reply.putArray("flags")::add);
    assertThat(Replica.of(reply).state()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Diskless",
        "Attaching",
        "Detaching",
        "Failed",
        "Negotiating",
        "Inconsistent",
        "Outdated",
        "DUnknown",
        "Consistent",
        "SyncTarget(41.20%)",
        ""
      })
  void every_volume_must_be_up_to_date(String diskState) {
    volume("UpToDate");
    volume(diskState);
    assertThat(Replica.of(reply).state()).isEqualTo(State.NOT_UP_TO_DATE);
  }

  @Test
  void a_replica_without_volumes_or_with_one_that_is_being_deleted_is_not_usable() {
    assertThat(Replica.of(reply).isUsable()).isFalse();
    volume("UpToDate").putArray("flags").add("DRBD_DELETE");
    assertThat(Replica.of(reply).isUsable()).isFalse();
  }

  private ObjectNode volume(String diskState) {
    ObjectNode volume = reply.withArray("volumes").addObject();
    volume.putObject("state").put("disk_state", diskState);
    return volume;
  }
}
