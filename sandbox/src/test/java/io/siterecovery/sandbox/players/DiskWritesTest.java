package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DiskWritesTest {
  private final DiskWrites writes = new DiskWrites(List::of);

  @Test
  void the_copy_of_a_second_test_does_not_continue_the_first() {
    writes.copied("vm", "first");
    run("a");
    writes.copied("vm", "second");
    run("b");
    assertThat(writes.lost()).isEmpty();

    writes.copied("vm", "second");
    run("c");
    assertThat(writes.lost()).hasSize(1);
  }

  @Test
  void an_added_disk_loses_nothing_but_a_replaced_one_does() {
    run("root");
    run("root", "logs");
    assertThat(writes.lost()).isEmpty();

    run("root", "blank");
    assertThat(writes.lost()).singleElement().asString().contains("started on blank");
  }

  private void run(String... disks) {
    writes.opened("vm", "node", List.of(disks), this);
    writes.closed("vm", this);
  }
}
