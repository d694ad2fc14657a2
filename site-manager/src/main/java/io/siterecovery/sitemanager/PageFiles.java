package io.siterecovery.sitemanager;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.MimeMapping;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.StaticHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves the console's static files from the jar. */
final class PageFiles {

  private static final String FOLDER = "web";

  /** Names of these files contain a hash of their content. */
  private static final long FOREVER = Duration.ofDays(365).toSeconds();

  private static final String LARGE = "[\\w-]+\\.(js|css)";
  private static final Map<String, byte[]> COMPRESSED = new ConcurrentHashMap<>();
  private static final Pattern GZIP =
      Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

  /** The manual is served as plain text, without working links, so the runbook is one page. */
  private static final List<String> RUNBOOK =
      List.of(
          "runbook",
          "troubleshooting/nodes-and-replicas",
          "troubleshooting/control-plane",
          "troubleshooting/replace-a-site",
          "troubleshooting/sync-and-power");

  private static final Pattern ANCHOR = Pattern.compile("<a id=\"[^\"]*\"></a>\\R*");

  private static final String POLICY =
      "default-src 'self'; img-src 'self' data:; font-src 'self' data:; style-src 'self'"
          + " 'unsafe-inline'; object-src 'none'; base-uri 'none'; form-action 'self';"
          + " frame-ancestors 'none'";

  private static final String NOT_BUILT =
      """
      Site Manager is running, but was built without its web console because Node.js or the npm dependencies were missing.
      Install Node.js 26 or later and rebuild: mvn -pl site-manager -am package
      """;

  static void protect(RoutingContext context) {
    context
        .response()
        .putHeader("Content-Security-Policy", POLICY)
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Referrer-Policy", "no-referrer");
    context.next();
  }

  static void serve(Router router) {
    router.get("/assets/:file").handler(PageFiles::compressed);
    router
        .get("/assets/*")
        .handler(StaticHandler.create(FOLDER + "/assets").setMaxAgeSeconds(FOREVER));
    router
        .getWithRegex("/docs/(?<page>runbook|site-manager|status)")
        .handler(context ->
            context
                .response()
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
                .end(manual(String.valueOf(context.pathParam("page")))));
    boolean built = PageFiles.class.getResource("/" + FOLDER + "/index.html") != null;
    // The console's router resolves the URLs of its views.
    router
        .getWithRegex("/(onboard|deployments(/.*)?)?")
        .handler(context -> {
          context.response().putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
          if (built) {
            context.response().sendFile(FOLDER + "/index.html");
          } else {
            context.response().putHeader(HttpHeaders.CONTENT_TYPE, "text/plain").end(NOT_BUILT);
          }
        });
  }

  /** The text of a page of the manual. The runbook includes the troubleshooting pages. */
  static String manual(String page) {
    List<String> parts = page.equals("runbook") ? RUNBOOK : List.of(page);
    return parts.stream().map(PageFiles::markdown).collect(Collectors.joining("\n"));
  }

  private static String markdown(String name) {
    try (InputStream in = PageFiles.class.getResourceAsStream("/manual/" + name + ".md")) {
      if (in == null) {
        throw new IllegalStateException("this build does not include the page " + name);
      }
      return ANCHOR.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8)).replaceAll("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Serves scripts and styles gzipped, compressing each file on first use. */
  private static void compressed(RoutingContext context) {
    String file = String.valueOf(context.pathParam("file"));
    byte @Nullable [] content =
        file.matches(LARGE) && acceptsGzip(context)
            ? COMPRESSED.computeIfAbsent(file, PageFiles::compress)
            : null;
    if (content == null) {
      context.next();
      return;
    }
    context
        .response()
        .putHeader(HttpHeaders.CONTENT_TYPE, MimeMapping.mimeTypeForFilename(file))
        .putHeader(HttpHeaders.CACHE_CONTROL, "public, immutable, max-age=" + FOREVER)
        .putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT_ENCODING)
        .putHeader(HttpHeaders.CONTENT_ENCODING, "gzip")
        .end(Buffer.buffer(content));
  }

  /** Null if there is no such file. */
  private static byte @Nullable [] compress(String file) {
    try (InputStream in = PageFiles.class.getResourceAsStream("/" + FOLDER + "/assets/" + file)) {
      if (in == null) {
        return null;
      }
      ByteArrayOutputStream compressed = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(compressed)) {
        in.transferTo(out);
      }
      return compressed.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the browser accepts gzip. */
  static boolean acceptsGzip(RoutingContext context) {
    String takes = context.request().getHeader(HttpHeaders.ACCEPT_ENCODING);
    return takes != null && GZIP.matcher(takes).find();
  }

  private PageFiles() {}
}
