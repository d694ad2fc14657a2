package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sitemanager.DeploymentRoute;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Site Manager for users of several roles, by HTTP and in a browser. */
record SiteManagerPage(EmbeddedWorld.Page page, Map<String, String> tokens) {

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Path BUILT = Path.of("..", "site-manager", "target", "page");
  private static final Path SHOTS = Path.of("target", "screenshots").toAbsolutePath();

  /** The pictures of the docs are screenshots that tests make. */
  private static final boolean WRITE_PICTURE = Boolean.getBoolean("picture.write");

  /** The limit for one scenario. A walk through many takes as long as the machine needs. */
  private static final Duration SCENARIO_TIMEOUT = Duration.ofMinutes(15);

  private static final Set<String> VIEWERS =
      Set.of("viewer", "operator", "tenant-admin", "platform-admin");
  private static final Set<String> MOVERS = Set.of("operator", "tenant-admin");
  private static final Set<String> ADMINS = Set.of("tenant-admin");
  private static final String INVALID_PLAN =
      "{\"apiVersion\": \"siterecovery.trilio.io/v1alpha1\", \"kind\": \"RecoveryPlan\", \"metadata\": {\"name\": \"no-spec\"}}";
  private static final String NO_SUCH_NAME = "none-dry-run-000000-000000000";
  private static final String ORDER =
      "{\"group\": \"group-1\", \"target\": \"dr\", \"dryRun\": true}";

  /** Checks each role with each route and deployment. Returns the deviations, one line each. */
  List<String> faults() {
    List<String> faults = new ArrayList<>();
    tokens.forEach((role, token) -> {
      String cookie = logIn(token);
      if (token.isEmpty() != cookie.isEmpty()) {
        faults.add(role + ": cookie '" + cookie + "'");
      }
      for (String deployment : List.of("prod", "staging", "absent")) {
        // As in a browser, the feed stays open. Without a viewer, the server soon drops its
        // state.
        try (InputStream _ =
            send("GET", "/" + deployment + "/feed", "", cookie, page.url()).body()) {
          ask(role, cookie, deployment, faults);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    });
    String cookie = logIn(tokens.getOrDefault("operator", ""));
    for (String origin : List.of("", "null", "https://elsewhere.example", page.url() + "0")) {
      int code = send("POST", "/prod/failovers", ORDER, cookie, origin).statusCode();
      if (code != 403) {
        faults.add("an order of a page of '" + origin + "' is answered with " + code);
      }
    }
    return faults;
  }

  private void ask(String role, String cookie, String deployment, List<String> faults) {
    for (DeploymentRoute route : DeploymentRoute.values()) {
      if (route == DeploymentRoute.REMOVE
          && role.equals("platform-admin")
          && !deployment.equals("absent")) {
        // Other tests need these deployments. ConsoleE2E removes one.
        continue;
      }
      Row row = row(route);
      HttpResponse<InputStream> response =
          send(
              route.method(),
              "/"
                  + deployment
                  + route
                      .path()
                      .replace(":kind", "recoveryplans")
                      .replaceAll(":[a-z]+", NO_SUCH_NAME),
              row.body(),
              cookie,
              page.url());
      String what = role + " " + route + " " + deployment;
      expect(what, row.code(role, cookie, deployment), response, faults);
      boolean streams = route == DeploymentRoute.FOLLOW && response.statusCode() == 200;
      String text = streams ? state(response) : all(response);
      String foreign = deployment.equals("prod") ? "dr-staging" : "dr-prod";
      if (text.contains(foreign) || (response.statusCode() != 200 && text.contains("verdict"))) {
        faults.add(what + " gets " + text);
      }
      if (route == DeploymentRoute.TEST && response.statusCode() == 201) {
        String made = text.replaceFirst("(?s).*\"name\":\"([^\"]+)\".*", "$1");
        String test = "/" + deployment + "/tests/" + made;
        expect(what + ", end", 200, send("DELETE", test, "", cookie, page.url()), faults);
      }
    }
  }

  /**
   * A request to a route, and the permitted roles.
   *
   * @param done the answer to permitted users
   * @param roles in the deployment prod
   * @param everywhere whether platform administrators may, in all deployments
   * @param denied the answer to other users
   */
  private record Row(String body, int done, Set<String> roles, boolean everywhere, int denied) {

    Row(String body, int done, Set<String> roles, boolean everywhere) {
      this(body, done, roles, everywhere, roles.equals(VIEWERS) ? 404 : 403);
    }

    int code(String role, String cookie, String deployment) {
      if (cookie.isEmpty()) {
        return 401;
      }
      if (everywhere && role.equals("platform-admin")) {
        // The onboarding API validates a body before it looks for the deployment.
        return deployment.equals("absent") && done != 400 ? 404 : done;
      }
      boolean may = roles.contains(role) && deployment.equals("prod");
      return may ? done : denied;
    }
  }

  /** A new route does not compile without a row here. */
  private static Row row(DeploymentRoute route) {
    return switch (route) {
      case SHOW, FOLLOW, CHECK -> new Row("", 200, VIEWERS, true);
      case CREATE_FAILOVER -> new Row(ORDER, 201, MOVERS, false);
      case TEST -> new Row("{\"group\": \"no-such-group\"}", 201, MOVERS, false);
      case CANCEL, DELETE_DRY_RUN, DELETE_TEST -> new Row("{}", 404, MOVERS, false);
      case GROUP, REPLICAS, DISKS, AGENTS -> new Row("", 200, VIEWERS, true);
      case TEST_REPORT -> new Row("", 404, VIEWERS, true);
      case READ, REPORT -> new Row("", 404, VIEWERS, true, 403);
      case CREATE -> new Row(INVALID_PLAN, 422, ADMINS, false);
      case EDIT -> new Row("{}", 400, ADMINS, false);
      case PATCH -> new Row("{}", 404, ADMINS, false);
      case DELETE -> new Row("", 400, ADMINS, false);
      case SITE_LOGIN -> new Row("{}", 404, VIEWERS, true, 403);
      case OUT_OF_SERVICE -> new Row("{}", 404, MOVERS, false);
      case ROTATE, CHANGE -> new Row("{}", 400, ADMINS, true);
      case REPLACE_SITE -> new Row("{}", 400, Set.of(), true);
      case REMOVE -> new Row("", 200, Set.of(), true);
      case CORDON -> new Row("{\"cordoned\": false}", 200, MOVERS, true);
    };
  }

  private static void expect(
      String what, int code, HttpResponse<InputStream> response, List<String> faults) {
    if (response.statusCode() != code) {
      faults.add("%s: %d, expected %d".formatted(what, response.statusCode(), code));
    }
  }

  /** The first event of a feed: the complete state, and the history of the data at risk. */
  private static String state(HttpResponse<InputStream> feed) {
    StringBuilder text = new StringBuilder();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(feed.body(), StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (line != null && !line.equals("event: history")) {
        text.append(line).append('\n');
        line = lines.readLine();
      }
      return text.append(lines.readLine()).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String all(HttpResponse<InputStream> response) {
    try (InputStream in = response.body()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The session's cookie; empty if the login is refused. */
  private String logIn(String token) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(page.url() + "/api/session"))
            .header("Origin", page.url())
            .POST(BodyPublishers.ofString("{\"token\": \"" + token + "\"}"))
            .build();
    return answer(request)
        .headers()
        .firstValue("Set-Cookie")
        .map(cookie -> cookie.replaceFirst(";.*", ""))
        .orElse("");
  }

  private HttpResponse<InputStream> send(
      String method, String path, String body, String cookie, String origin) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(page.url() + "/api/deployments" + path))
            .method(method, BodyPublishers.ofString(body));
    if (!cookie.isEmpty()) {
      request.header("Cookie", cookie);
    }
    if (!origin.isEmpty()) {
      request.header("Origin", origin);
    }
    return answer(request.build());
  }

  private static HttpResponse<InputStream> answer(HttpRequest request) {
    try {
      return HTTP.send(request, BodyHandlers.ofInputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** The reason why the browser tests cannot run; empty if they can. */
  static String missing() {
    if (!Files.exists(BUILT.resolve("built"))) {
      return "the web page was not built, because there is no Node.js 26 or later";
    }
    return chromium().isEmpty() ? "there is no chromium on the PATH" : "";
  }

  private static String chromium() {
    return program("chromium");
  }

  /** The path of a program; empty if it is not installed. */
  static String program(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst()
        .orElse("");
  }

  /**
   * Runs scenarios of {@code site-manager/src/main/web/browser/run.mjs}.
   *
   * @param group as {@code <namespace>/<name>}
   */
  void inBrowser(String group, String... scenarios) throws Exception {
    run("browser/run.mjs", settings(group), scenarios);
  }

  /**
   * Switches cluster1 off while somebody looks at the page, who moves its groups to cluster2.
   *
   * @param state the world's folder, which {@code bin/sandbox} and the nodes' commands need
   */
  void recover(Path state) throws Exception {
    Map<String, String> settings = new HashMap<>(settings("none/none"));
    Path sandbox = Path.of("..", "bin", "sandbox").toAbsolutePath().normalize();
    settings.put("LOSE", sandbox + " power off cluster1 --state " + state.normalize());
    settings.put("NODES", state.resolve("nodes").toString());
    run("browser/run.mjs", settings, "recover");
  }

  private Map<String, String> settings(String group) {
    return Map.of(
        "SITE_MANAGER_URL",
        page.url(),
        "OPERATOR_TOKEN",
        tokens.getOrDefault("operator", ""),
        "VIEWER_TOKEN",
        tokens.getOrDefault("viewer", ""),
        "GROUP",
        group,
        "SERVER_PID",
        String.valueOf(page.process().pid()));
  }

  /** Saves a screenshot as a picture of the docs, if the property is set. */
  static void keepPicture(String shot, String picture) throws IOException {
    if (WRITE_PICTURE) {
      Files.copy(
          SHOTS.resolve(shot + ".png"),
          Path.of("..", "docs", "images", picture + ".png"),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Runs scenarios of {@code browser/alone.mjs}, which starts a server of its own. */
  static void alone(String... scenarios) throws Exception {
    Path program = Path.of("..", "bin", "site-manager").toAbsolutePath().normalize();
    run("browser/alone.mjs", Map.of("SITE_MANAGER", program.toString()), scenarios);
  }

  static ProcessBuilder browser(String script, Map<String, String> settings, String... scenarios) {
    List<String> command = new ArrayList<>(List.of("node", script));
    command.addAll(List.of(scenarios));
    ProcessBuilder browser =
        new ProcessBuilder(command).directory(BUILT.toFile()).redirectErrorStream(true);
    browser.environment().putAll(settings);
    browser.environment().put("CHROMIUM", chromium());
    browser.environment().put("SHOTS", SHOTS.toString());
    return browser;
  }

  static void run(String script, Map<String, String> settings, String... scenarios)
      throws Exception {
    Path output = Files.createTempFile(Path.of("target"), "browser-", ".log");
    Process process = browser(script, settings, scenarios).redirectOutput(output.toFile()).start();
    // The script prints a line after each scenario.
    long printed = 0;
    while (!process.waitFor(SCENARIO_TIMEOUT)) {
      if (Files.size(output) == printed) {
        process.destroy();
        throw new AssertionError("a scenario is stuck after:\n" + Files.readString(output));
      }
      printed = Files.size(output);
    }
    assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    System.out.print(Files.readString(output));
  }
}
