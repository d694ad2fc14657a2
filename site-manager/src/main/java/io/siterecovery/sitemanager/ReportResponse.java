package io.siterecovery.sitemanager;

import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ReportDocument;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.RunReport;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Answers with the report that pgctl prints, as a download. With {@code format=document}, it
 * answers with the content that the console lays out.
 */
record ReportResponse(RoutingContext context, String name) {

  void ofRun(JsonObject run) {
    requireFinished(run, "state", "run");
    RecoveryRunStatus status = part(run, "status", RecoveryRunStatus.class);
    RunReport report =
        RunReport.of(
            Exchanges.name(context, "deployment"),
            name,
            run.getJsonObject("metadata").getString("uid"),
            part(run, "spec", RecoveryRunSpec.class),
            status);
    if (asksFor("json")) {
      download("application/json", ".json", report.json());
    } else {
      send(ReportDocument.of(report, status.measuredLosses()));
    }
  }

  /**
   * @param test as the feed has it, because the user may have no token for the test's site
   */
  void ofTest(JsonObject test) {
    requireFinished(test, "result", "test");
    send(
        ReportDocument.ofTest(
            name,
            test.getJsonObject("meta").getString("uid"),
            part(test, "spec", TestFailoverSpec.class),
            part(test, "status", TestFailoverStatus.class)));
  }

  private void requireFinished(JsonObject object, String field, String what) {
    if (!object.getJsonObject("status", new JsonObject()).containsKey(field)) {
      throw new RequestRefused(
          409, what + " " + name + " has not finished, so it has no report yet");
    }
  }

  private void send(ReportDocument document) {
    if (asksFor("document")) {
      Exchanges.json(context, 200, new JsonObject(ResourceJson.write(document).toString()));
    } else {
      download("text/html; charset=utf-8", ".html", ReportPage.render(document) + "\n");
    }
  }

  private boolean asksFor(String format) {
    return format.equals(context.request().getParam("format"));
  }

  private void download(String type, String suffix, String content) {
    context
        .response()
        .putHeader("Content-Type", type)
        .putHeader("Content-Disposition", "attachment; filename=\"" + name + suffix + "\"")
        .putHeader("Cache-Control", "no-store")
        .end(content);
  }

  private static <T extends Record> T part(JsonObject object, String name, Class<T> type) {
    try {
      return ResourceJson.read(
          name, ResourceJson.mapper().readTree(object.getJsonObject(name).encode()), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
