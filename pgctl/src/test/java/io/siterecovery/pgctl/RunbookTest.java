package io.siterecovery.pgctl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RunbookTest {

    private final Runbook runbook = Runbook.read();

    @Test
    void knows_verdicts_refusals_and_conditions() {
        assertThat(runbook.words())
                .contains(
                        "SiteDown",
                        "ApiOnlyDown",
                        "ConfirmationNeeded",
                        "LockHeld",
                        "Reprotecting");
        assertThat(runbook.rows("sitedown").getFirst().cells().getFirst())
                .contains("every connection");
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
}
