package io.siterecovery.pgctl.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
        .anySatisfy(section ->
            assertThat(section.text()).anyMatch(line -> line.startsWith("    kubectl get crds")));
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
    assertThat(
            List.of(
                "replace a site",
                "LINSTOR controller is lost",
                "after a removal",
                "drbdsetup",
                "protect a VM again",
                "PVC below DRBD"))
        .allSatisfy(topic -> assertThat(runbook.sections(topic)).as(topic).hasSize(1));
  }

  @Test
  void what_needs_linstor_or_drbdadm_says_what_to_do_with_the_drbd_operator() {
    Pattern ofLinstor =
        Pattern.compile(
            "LINSTOR|linstor |drbdadm |pgctl (restore|node replace|deployment rebuild)");
    Stream<String> procedures =
        runbook.sections().stream()
            .filter(section -> !section.heading().contains("LINSTOR"))
            .map(section -> section.heading() + ": " + String.join(" ", section.text()));
    // pgctl explain prints these rows alone.
    Stream<String> terms =
        runbook.terms().stream()
            .filter(term -> !term.matches("Linstor.*|UnsafeStorageClass|OFFLINE"))
            .flatMap(term -> runbook.advice(term).map(advice -> term + ": " + advice).stream());
    assertThat(
            Stream.concat(procedures, terms)
                .filter(text -> ofLinstor.matcher(text).find())
                .filter(text -> !text.matches("(?s).*(DRBD Operator|[Ww]ith LINSTOR).*"))
                .map(text -> text.substring(0, text.indexOf(':'))))
        .isEmpty();
  }

  @Test
  void every_troubleshooting_page_is_bundled() throws IOException {
    try (Stream<Path> pages = Files.list(Path.of("..", "docs", "troubleshooting"))) {
      for (Path page : pages.toList()) {
        String last = Runbook.of(Files.readString(page)).sections().getLast().heading();
        assertThat(runbook.sections(last)).as("%s in %s", last, page).hasSize(1);
      }
    }
  }

  @Test
  void each_symptom_names_one_procedure_that_explain_prints() {
    List<Runbook.Row> symptoms = runbook.sections("by symptom").getFirst().rows();
    assertThat(symptoms).isNotEmpty();
    for (Runbook.Row symptom : symptoms) {
      String title = symptom.cells().getFirst();
      assertThat(runbook.sections(title)).as(title).hasSize(1);
      assertThat(symptom.terms()).as("terms that would hide a procedure").isEmpty();
    }
  }

  @Test
  void the_introduction_of_a_troubleshooting_page_is_not_an_entry() {
    assertThat(runbook.sections("troubleshoot")).isEmpty();
  }

  @Test
  void anchors_are_not_printed() {
    assertThat(runbook.sections().stream().flatMap(section -> section.text().stream()))
        .noneMatch(line -> line.contains("<a id"));
    assertThat(runbook.sections("by symptom").getFirst().rows())
        .extracting(Runbook.Row::label)
        .contains("A site will never return")
        .noneMatch(label -> label.contains("<a id"));
  }
}
