package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpecBuilder;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.GroupKind;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl create protectiongroup}: creates a group and waits until it is synced. */
@Command(
    name = "create",
    description = "Create a protection group and wait until it is validated and synced.")
public final class CreateCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "protectiongroup",
      description = "Resource type: protectiongroup or pg.")
  GroupKind kind = GroupKind.PG;

  @Parameters(index = "1", paramLabel = "GROUP", description = "Name of the new group.")
  private String name = "";

  @Option(
      names = "--vm",
      paramLabel = "VM",
      required = true,
      description = "VM to include in the group. Repeat for each VM.")
  private List<String> vms = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for validation and sync (default: 60).")
  private int timeout = 60;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    String namespace = clusters.namespace();
    ApiServer api = clusters.workloads().getFirst().api();
    Terminal terminal = clusters.terminal();
    terminal.step("Creating Protection Group: " + name);
    ObjectNode manifest = manifest(namespace);
    new FormerGroup(clusters, new GroupName(namespace, name)).awaitRelease(vms);
    api.create(ApiServer.path(ResourceKind.PROTECTION_GROUP, namespace), manifest);
    Optional<JsonNode> checked;
    AtomicReference<Optional<Group>> lastObserved = new AtomicReference<>(Optional.empty());
    try (ProgressPrinter printer =
        new ProgressPrinter(terminal, "validating the VMs and their disks")) {
      checked =
          new ObjectWatch(api, ResourceKind.PROTECTION_GROUP, namespace, name)
              .until(
                  resource -> {
                    Group observed = new Group(api.name(), resource);
                    Optional<String> wait = observed.whyUnprotected(vms);
                    lastObserved.set(Optional.of(observed));
                    printer.update(wait.orElseGet(() -> message(observed, Group.SYNCED)));
                    return observed.is(Group.INVALID)
                        || (observed.is(Group.SYNCED) && wait.isEmpty());
                  },
                  printer::update,
                  Duration.ofSeconds(timeout));
    }
    if (checked.isEmpty()) {
      Optional<Group> last = lastObserved.get();
      last.flatMap(group -> group.whyUnprotected(vms))
          .ifPresentOrElse(
              why -> terminal.warning("The group was created, and is still waiting: " + why),
              () ->
                  terminal.failure(
                      "The group was created, but was not validated and synced within "
                          + timeout
                          + " s"
                          + last.flatMap(Group::whyNotSynced).map(": "::concat).orElse("")));
      terminal.println(
          "  Check its status:  pgctl validate protectiongroup " + name + " -n " + namespace);
      return ExitCodes.FAILED;
    }
    Group group = new Group(api.name(), checked.get());
    if (group.is(Group.INVALID)) {
      terminal.failure(
          "The group was created, but its VMs are not protected. Validation failed: "
              + group.whyInvalid());
      terminal.println("  It is revalidated automatically once this is fixed.");
      return ExitCodes.FAILED;
    }
    terminal.success(
        UserText.count(vms.size(), "VM") + " protected: " + message(group, Group.SYNCED));
    terminal.println(
        "  Check failover readiness:  pgctl failover " + name + " -n " + namespace + " --dry-run");
    return 0;
  }

  private static String message(Group group, String condition) {
    return group
        .condition(condition)
        .map(Condition::message)
        .filter(message -> !message.isEmpty())
        .orElse("validating the VMs and their disks");
  }

  private ObjectNode manifest(String namespace) {
    if (vms.stream().distinct().count() < vms.size()) {
      throw Failure.configuration("--vm lists the same VM more than once. Remove the duplicate");
    }
    ObjectNode group = ResourceJson.mapper().createObjectNode();
    group.put("apiVersion", ResourceKind.PROTECTION_GROUP.apiVersion());
    group.put("kind", ResourceKind.PROTECTION_GROUP.kind());
    group.putObject("metadata").put("name", name).put("namespace", namespace);
    group.set(
        "spec",
        ResourceJson.write(
            ProtectionGroupSpecBuilder.builder()
                .virtualMachines(
                    vms.stream()
                        .map(vm -> ProtectionGroupSpecMemberBuilder.builder().name(vm).build())
                        .toList())
                .build()));
    return group;
  }
}
