package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PageFilesTest {

  /** The online manual may be hosted at the lost site. */
  @Test
  void the_runbook_includes_every_troubleshooting_page() throws IOException {
    String runbook = PageFiles.manual("runbook");
    assertThat(runbook).startsWith("# Runbook").doesNotContain("<a id");
    try (Stream<Path> pages = Files.list(Path.of("..", "docs", "troubleshooting"))) {
      for (Path page : pages.toList()) {
        assertThat(runbook).as("%s", page).contains(Files.readAllLines(page).getFirst());
      }
    }
  }

  @Test
  void the_other_pages_of_the_help_menu_are_bundled() {
    assertThat(PageFiles.manual("status")).contains("SiteDown");
    assertThat(PageFiles.manual("site-manager")).contains("Site Manager");
  }
}
