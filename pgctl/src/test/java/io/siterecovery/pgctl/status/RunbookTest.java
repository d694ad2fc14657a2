package io.siterecovery.pgctl.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RunbookTest {

  private final Runbook runbook = Runbook.read();

  @Test
  void knows_site_statuses_refusals_and_conditions() {
    assertThat(runbook.terms())
        .contains("SiteDown", "ApiOnlyDown", "ConfirmationNeeded", "LockHeld", "Reprotecting");
    assertThat(runbook.rows("sitedown").getFirst().cells().getFirst()).contains("every connection");
  }

  /** If the quorum cluster is lost, the documentation may be lost, too. */
  @Test
  void code_stays_as_it_is_so_that_it_can_be_copied() {
    Runbook page =
        Runbook.of(
            """
            ## By hand
            Type `this`:
            ```
            # on the node
            a | b `c`
            ```
            """);
    assertThat(page.sections("hand").getFirst().text())
        .containsExactly("Type this:", "    # on the node", "    a | b `c`");
    assertThat(runbook.sections("controller"))
        .anySatisfy(
            section ->
                assertThat(section.text())
                    .anyMatch(line -> line.startsWith("    kubectl get crds")));
  }

  @Test
  void finds_sections_and_reads_cells_without_markdown() {
    assertThat(runbook.sections("quorum")).isNotEmpty();
    Runbook page =
        Runbook.of(
            """
            ## Refusals
            | reason | meaning | next |
            |---|---|---|
            | `A`, `B` | see [below](#x) | type `a \\| b` |
            """);
    assertThat(page.rows("B").getFirst().cells()).containsExactly("see below", "type a | b");
    assertThat(page.rows("B").getFirst().headings()).containsExactly("meaning", "next");
  }

  @Test
  void a_row_keeps_a_first_cell_that_is_a_sentence() {
    assertThat(runbook.sections("kafka").getFirst().rows())
        .extracting(Runbook.Row::label)
        .contains("Kafka is down");
  }

  @Test
  void every_topic_that_messages_refer_to_has_a_section() {
    assertThat(List.of("kafka", "quorum", "drbdadm", "disk", "resources", "Synced"))
        .allSatisfy(topic -> assertThat(runbook.sections(topic)).as(topic).isNotEmpty());
  }

  @Test
  void anchors_are_not_printed() {
    assertThat(runbook.sections().stream().flatMap(section -> section.text().stream()))
        .noneMatch(line -> line.contains("<a id"));
  }
}
