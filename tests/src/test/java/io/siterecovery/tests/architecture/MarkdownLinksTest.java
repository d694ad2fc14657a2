package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.architecture.MarkdownLinks.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between the pages of this repository. */
class MarkdownLinksTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private final MarkdownLinks links = new MarkdownLinks(ROOT);

  @Test
  void no_relative_link_is_broken() throws IOException {
    assertThat(links.broken()).as("links to files or headings that do not exist").isEmpty();
    assertThat(links.all()).hasSizeGreaterThan(100);
  }

  @Test
  void missing_files_and_anchors_are_detected(@TempDir Path dir) throws IOException {
    Files.writeString(
        dir.resolve("page.md"),
        """
        <a id="old"></a>
        # New `title`
        [a](#old) [b](page.md#new-title) [c](#gone) [d](gone.md)
        """);
    assertThat(new MarkdownLinks(dir).broken())
        .extracting(Link::written)
        .containsExactly("#gone", "gone.md");
  }

  @Test
  void every_page_and_the_failover_decision_are_near_the_readme() throws IOException {
    Set<Path> reached = new HashSet<>(Set.of(ROOT.resolve("README.md")));
    for (int clicks = 1; clicks <= 3; clicks++) {
      for (Path page : List.copyOf(reached)) {
        if (MarkdownLinks.isPage(page) && Files.exists(page)) {
          MarkdownLinks.in(page).forEach(link -> reached.add(link.target()));
        }
      }
      if (clicks == 1) {
        assertThat(reached).anyMatch(file -> file.endsWith("FailoverPolicy.java"));
      }
    }
    List<Path> far = links.pages().stream().filter(page -> !reached.contains(page)).toList();
    assertThat(far).as("pages that are more than three clicks away").isEmpty();
  }

  @Test
  void the_index_lists_every_page_of_the_manual() throws IOException {
    Path index = ROOT.resolve("docs/README.md");
    List<Path> listed = MarkdownLinks.in(index).stream().map(Link::target).toList();
    assertThat(links.pages())
        .filteredOn(page -> index.resolveSibling(page.getFileName()).equals(page))
        .filteredOn(page -> !page.equals(index))
        .isNotEmpty()
        .isSubsetOf(listed);
  }
}
