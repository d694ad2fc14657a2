package io.siterecovery.pgctl.status;

import io.siterecovery.pgctl.cluster.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parsed {@code docs/runbook.md}, {@code docs/troubleshooting} and {@code docs/status.md}. They
 * are bundled with pgctl, because the online documentation may be hosted at the lost site.
 */
public record Runbook(List<Section> sections) {

  /** Marks a line of code, which is printed without wrapping. */
  static final String CODE_INDENT = "    ";

  /** The content under one heading, split into table rows and text. */
  record Section(String heading, List<Row> rows, List<String> text) {}

  /**
   * A table row.
   *
   * @param label the first cell
   * @param terms the terms that the row explains
   * @param cells all cells except the first
   */
  record Row(String label, List<String> terms, List<String> headings, List<String> cells) {}

  private static final Pattern CELL = Pattern.compile("(?<!\\\\)\\|");
  private static final Pattern CODE = Pattern.compile("`([A-Za-z]+)`");
  private static final Pattern LINK = Pattern.compile("\\[([^\\]]+)]\\([^)]+\\)");

  /** Anchors keep older links working, and mean nothing in a terminal. */
  private static final Pattern ANCHOR = Pattern.compile("<a id=\"[^\"]*\"></a>\\R*");

  private static final List<String> TROUBLESHOOTING =
      List.of("nodes-and-replicas", "control-plane", "replace-a-site", "sync-and-power");

  public static Runbook read() {
    StringBuilder pages = new StringBuilder(page("runbook.md"));
    for (String name : TROUBLESHOOTING) {
      pages.append(procedures(page("troubleshooting/" + name + ".md")));
    }
    return of(pages + page("status.md"));
  }

  /**
   * Drops the title and introduction of a page with several procedures, so that a search does not
   * find them. A page without further headings is one procedure, and stays whole.
   */
  private static String procedures(String page) {
    int first = page.indexOf("\n## ");
    return first < 0 ? page : page.substring(first);
  }

  private static String page(String name) {
    try (InputStream page = Runbook.class.getResourceAsStream("/" + name)) {
      if (page == null) {
        throw Failure.configuration(
            "this build of pgctl does not include the runbook. See docs/" + name);
      }
      return ANCHOR.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8)).replaceAll("");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  static Runbook of(String markdown) {
    List<Section> sections = new ArrayList<>();
    Section section = new Section("", new ArrayList<>(), new ArrayList<>());
    List<String> headings = List.of();
    boolean code = false;
    for (String line : markdown.lines().toList()) {
      if (line.startsWith("```")) {
        code = !code;
      } else if (code) {
        section.text().add(CODE_INDENT + line);
      } else if (line.startsWith("#")) {
        sections.add(section);
        section = new Section(line.replaceFirst("^#+ ", ""), new ArrayList<>(), new ArrayList<>());
        headings = List.of();
      } else if (!line.startsWith("|")) {
        headings = List.of();
        section.text().add(plain(line));
      } else if (headings.isEmpty()) {
        headings = cells(line);
      } else if (!line.matches("[-:| ]+")) {
        List<String> cells = cells(line);
        section
            .rows()
            .add(
                new Row(
                    plain(cells.getFirst()),
                    CODE.matcher(cells.getFirst()).results().map(term -> term.group(1)).toList(),
                    headings.stream().skip(1).map(Runbook::plain).toList(),
                    cells.stream().skip(1).map(Runbook::plain).toList()));
      }
    }
    sections.add(section);
    return new Runbook(sections);
  }

  private static List<String> cells(String line) {
    String inner = line.substring(1, line.endsWith("|") ? line.length() - 1 : line.length());
    return CELL.splitAsStream(inner).map(String::strip).toList();
  }

  private static String plain(String markdown) {
    return LINK.matcher(markdown)
        .replaceAll("$1")
        .replace("`", "")
        .replace("**", "")
        .replace("\\|", "|");
  }

  /** The rows that explain a term. */
  List<Row> rows(String term) {
    return sections.stream()
        .flatMap(section -> section.rows().stream())
        .filter(row -> row.terms().stream().anyMatch(term::equalsIgnoreCase))
        .toList();
  }

  /** What to do about a status, from the last column of its row. */
  Optional<String> advice(String term) {
    return rows(term).stream()
        .filter(row -> row.headings().getLast().equals("What to do"))
        .map(row -> row.cells().getLast())
        .findFirst();
  }

  /** The sections whose heading contains the term. */
  List<Section> sections(String term) {
    String wanted = term.toLowerCase(Locale.ROOT);
    return sections.stream()
        .filter(section -> section.heading().toLowerCase(Locale.ROOT).contains(wanted))
        .toList();
  }

  /** All terms that have a row, sorted. */
  public List<String> terms() {
    return sections.stream()
        .flatMap(section -> section.rows().stream())
        .flatMap(row -> row.terms().stream())
        .filter(term -> Character.isUpperCase(term.charAt(0)) && term.length() > 4)
        .distinct()
        .sorted()
        .toList();
  }
}
