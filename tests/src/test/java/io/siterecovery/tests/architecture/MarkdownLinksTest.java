package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.architecture.MarkdownLinks.Link;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between the pages of this repository. */
class MarkdownLinksTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private static final Path MANUAL = ROOT.resolve("docs");
  private static final Pattern MENTION = Pattern.compile("docs/[a-z0-9/-]+\\.md(#[a-z0-9-]+)?");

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
    Path index = MANUAL.resolve("README.md");
    List<Path> listed = MarkdownLinks.in(index).stream().map(Link::target).toList();
    assertThat(links.pages())
        .filteredOn(page -> page.startsWith(MANUAL) && !page.startsWith(MANUAL.resolve("adr")))
        .filteredOn(page -> !page.equals(index))
        .hasSizeGreaterThan(40)
        .isSubsetOf(listed);
  }

  @Test
  void messages_and_comments_name_pages_where_they_are() throws IOException {
    List<Link> mentions = new ArrayList<>();
    for (Path file : links.files(".*\\.(java|ya?ml|txt|sh|ps1|xml|tsx?)")) {
      // The tests of this class, and the recordings of releases, name other pages on purpose.
      if (!ROOT.relativize(file).toString().matches(".*(/released/|MarkdownLinksTest).*")) {
        MENTION
            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
            .results()
            .forEach(found -> mentions.add(fromRoot(found.group())));
      }
    }
    assertThat(mentions).hasSizeGreaterThan(50);
    for (Link link : mentions) {
      assertThat(link.isBroken()).as("%s is missing or has moved", link.written()).isFalse();
    }
  }

  private static Link fromRoot(String written) {
    return MarkdownLinks.link(ROOT.resolve("README.md"), written);
  }
}
