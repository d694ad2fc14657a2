package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.VirtualMachineFact.RevisionPin;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect.UnpinRevisions;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RevisionPinsTest extends GroupScene {

  private static final RevisionPin SIZE = new RevisionPin("instancetype", "small-1", true);
  private static final RevisionPin PREFERENCE = new RevisionPin("preference", "linux-1", true);

  @BeforeEach
  void pinnedCopy() {
    settled();
    target.vmAnnotations.put(ApiGroups.COPY_OF, "vm");
    target.pins = List.of(SIZE, PREFERENCE);
  }

  @Test
  void a_copy_is_unpinned_once_its_status_has_the_revision() {
    assertThat(only(UnpinRevisions.class).fields()).containsExactly("instancetype", "preference");
    target.pins = List.of(new RevisionPin("instancetype", "small-1", false));
    assertThat(actions()).isEmpty();
  }

  @Test
  void a_pin_that_the_user_wrote_stays_at_both_sites() {
    source.pins = List.of(PREFERENCE);
    UnpinRevisions unpin = only(UnpinRevisions.class);
    assertThat(unpin.cluster()).isEqualTo(target.cluster);
    assertThat(unpin.fields()).containsExactly("instancetype");
  }

  @Test
  void an_original_is_unpinned_only_if_it_got_the_pin_from_its_copy() {
    target.pins = List.of();
    source.pins = List.of(SIZE, PREFERENCE);
    assertThat(actions()).isEmpty();
    source.vmAnnotations.put(ApiGroups.PINNED_REVISIONS, "small-1");
    assertThat(only(UnpinRevisions.class).fields()).containsExactly("instancetype");
  }

  @Test
  void nothing_is_unpinned_during_a_failover() {
    moving(FailoverStep.STOPPING_VMS);
    assertThat(actions()).noneMatch(UnpinRevisions.class::isInstance);
  }
}
