package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.agent.core.GenerationWatch.Query;
import io.siterecovery.events.drbd.Generation;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GenerationWatchTest {

  private static final String UNWRITTEN =
      "3AD43751975F1AC7:0000000000000000:0000000000000000:0000000000000000:1:1:1:1:0:0:0:0:0:0:0:1\n";
  private static final String WRITTEN =
      "B8AD907337DB3CEB:3AD43751975F1AC6:0000000000000000:0000000000000000:1:1:1:1:0:0:0:0:0:0:0:1\n";

  private final NodeView view = new NodeView("n1", "i1", new UnparsedLines());

  @BeforeEach
  void start() {
    read(
        """
        exists resource name:r0 role:Primary
        exists device name:r0 volume:0 disk:UpToDate written:100
        exists connection name:r0 peer-node-id:1 conn-name:far connection:Connected
        exists peer-device name:r0 peer-node-id:1 conn-name:far volume:0 peer-client:no
        exists connection name:r0 peer-node-id:2 conn-name:tie connection:Connecting
        exists peer-device name:r0 peer-node-id:2 conn-name:tie volume:0 peer-client:yes
        exists -
        """);
  }

  @Test
  void reads_nothing_for_connected_peers_and_tie_breakers() {
    write(104);
    assertThat(view.generationDue()).isEmpty();
  }

  @Test
  void reads_uuids_until_the_first_write_and_then_follows_only_the_counter() {
    link("Connecting");
    assertThat(view.generationDue().orElseThrow().arguments())
        .containsExactly("get-gi", "r0", "1", "0");
    answer(UNWRITTEN);
    assertThat(published()).contains(new Generation("3AD43751975F1AC6", "0000000000000000", 100));

    write(104);
    answer(WRITTEN);
    assertThat(published()).contains(new Generation("B8AD907337DB3CEA", "3AD43751975F1AC6", 104));

    write(200);
    assertThat(view.generationDue()).isEmpty();
    assertThat(published()).contains(new Generation("B8AD907337DB3CEA", "3AD43751975F1AC6", 200));
  }

  @Test
  void forgets_the_generation_when_the_peer_connects() {
    link("Connecting");
    answer(WRITTEN);
    link("Connected");
    assertThat(published()).isEmpty();
  }

  @Test
  void ignores_a_response_from_before_the_last_connection() {
    link("Connecting");
    Query overtaken = view.generationDue().orElseThrow();
    link("Connected");
    link("Connecting");
    view.generationRead(overtaken, WRITTEN);
    assertThat(published()).isEmpty();
    assertThat(view.generationDue()).isPresent();
  }

  @Test
  void gives_up_after_three_unusable_responses_until_the_state_changes() {
    link("Connecting");
    answer("");
    answer("Device has no disk");
    answer("B8AD907337DB3CEB:3AD4");
    assertThat(view.generationDue()).isEmpty();
    link("StandAlone");
    assertThat(view.generationDue()).isPresent();
  }

  private void link(String state) {
    read("change connection name:r0 peer-node-id:1 conn-name:far connection:" + state);
  }

  private void write(long totalKib) {
    read("change device name:r0 volume:0 written:" + totalKib);
  }

  private void read(String lines) {
    lines.lines().forEach(line -> view.read(line, null));
    view.settle();
  }

  private void answer(String output) {
    view.generationRead(view.generationDue().orElseThrow(), output);
  }

  private Optional<Generation> published() {
    NodeView.Changes _ = view.takeChanges();
    return Optional.ofNullable(
        view.published("r0").orElseThrow().peers().getFirst().volumes().getFirst().generation());
  }
}
