package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.watchers.core.ListingProgress.State;
import org.junit.jupiter.api.Test;

class ListingProgressTest {

  private final ListingProgress progress = new ListingProgress(WatchedKind.ofWorkloadCluster());

  private void all(State state) {
    WatchedKind.ofWorkloadCluster().forEach(kind -> progress.put(kind, state));
  }

  @Test
  void facts_are_complete_when_all_needed_kinds_are_listed_or_not_installed() {
    assertThat(progress.isComplete()).isFalse();
    all(State.LISTED);
    assertThat(progress.isComplete()).isTrue();
    progress.put(WatchedKind.VIRTUAL_MACHINE, State.LOST);
    assertThat(progress.isComplete()).isFalse();
    assertThat(progress.missing()).isEqualTo("watch interrupted: VirtualMachine.kubevirt.io");
    all(State.NOT_INSTALLED);
    assertThat(progress.isComplete()).isTrue();
  }

  @Test
  void facts_that_another_instance_overwrote_are_not_complete_before_the_next_list() {
    all(State.LISTED);
    progress.overwritten(WatchedKind.VIRTUAL_MACHINE.resource().qualified());
    assertThat(progress.isComplete()).isFalse();
    progress.put(WatchedKind.VIRTUAL_MACHINE, State.LISTED);
    assertThat(progress.isComplete()).isTrue();
  }
}
