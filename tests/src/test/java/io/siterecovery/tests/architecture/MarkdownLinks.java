package io.siterecovery.tests.architecture;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The relative links of all Markdown pages below a directory, resolved as GitHub does. */
public record MarkdownLinks(Path root) {

  private static final Set<String> SKIPPED = Set.of("target", ".git", "node_modules");

  private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```|`[^`\n]*`");
  private static final Pattern LINK =
      Pattern.compile("\\]\\(([^)\\s]+)[^)]*\\)|(?:src|srcset|href)=\"([^\"]+)\"");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *#*$");
  private static final Pattern EXPLICIT_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");

  /** A link whose anchor is empty if it names none. */
  public record Link(Path page, String written, Path target, String anchor) {
    public boolean isBroken() throws IOException {
      if (!Files.exists(target)) {
        return true;
      }
      return !anchor.isEmpty() && isPage(target) && !anchors(target).contains(anchor);
    }

    @Override
    public String toString() {
      return page + ": " + written;
    }
  }

  public List<Link> all() throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path page : pages()) {
      links.addAll(in(page));
    }
    return links;
  }

  public List<Link> broken() throws IOException {
    List<Link> broken = new ArrayList<>();
    for (Link link : all()) {
      if (link.isBroken()) {
        broken.add(link);
      }
    }
    return broken;
  }

  List<Path> pages() throws IOException {
    return files(".*\\.md");
  }

  /** The files whose name matches a regular expression. */
  List<Path> files(String name) throws IOException {
    Pattern wanted = Pattern.compile(name);
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> wanted.matcher(file.getFileName().toString()).matches())
          .filter(this::isOurs)
          .toList();
    }
  }

  static List<Link> in(Path page) throws IOException {
    String text = CODE.matcher(Files.readString(page)).replaceAll("");
    return LINK.matcher(text)
        .results()
        .map(found -> found.group(1) != null ? found.group(1) : found.group(2))
        .filter(written -> !URI.create(written).isAbsolute())
        .map(written -> link(page, written))
        .toList();
  }

  static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  /** A page's explicit anchors, and those that GitHub derives from its headings. */
  public static Set<String> anchors(Path page) throws IOException {
    String text = Files.readString(page).replaceAll("(?ms)^```.*?^```", "");
    Set<String> names = new HashSet<>();
    EXPLICIT_ANCHOR.matcher(text).results().forEach(found -> names.add(found.group(1)));
    HEADING
        .matcher(text)
        .results()
        .map(found -> found.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("\\]\\([^)]*\\)", ""))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'))
        .forEach(names::add);
    return names;
  }

  private boolean isOurs(Path file) {
    for (Path part : root.relativize(file)) {
      if (SKIPPED.contains(part.toString())) {
        return false;
      }
    }
    return true;
  }

  static Link link(Path page, String written) {
    int hash = written.indexOf('#');
    String file = hash < 0 ? written : written.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
    return new Link(page, written, target, hash < 0 ? "" : written.substring(hash + 1));
  }
}
