package io.siterecovery.pgctl.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code pgctl plan test}: a test of a whole plan. */
@Command(
    name = "test",
    description =
        "Start copies of all groups of a plan in one isolated network, check them, and remove them. For exit codes, see pgctl plan --help.")
final class PlanTestCommand implements Callable<Integer> {

  @Mixin private final NewRun run = new NewRun();

  @Override
  public Integer call() {
    JsonNode plan = run.plan();
    return run.start(
        plan,
        run.target(plan, false),
        "test",
        ResourceJson.mapper().createObjectNode().put("type", RecoveryRunSpec.TEST));
  }

  static boolean isTest(StoredRun run) {
    return RecoveryRunSpec.TEST.equals(run.spec().type());
  }
}
