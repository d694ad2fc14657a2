package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site.Role;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.Zone;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl protect}: replicates the disks of a VM with the DRBD Operator. */
@Command(
    name = "protect",
    description = {
      "Replicate a VM's disks with the DRBD Operator. The VM restarts once.",
      "For VMs on LINSTOR volumes, skip this step and run pgctl create protectiongroup."
    })
public final class ProtectCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "VM", description = "Name of the VM.")
  private String vm = "";

  @Option(
      names = "--no-wait",
      description = "Create the request and return without waiting for it.")
  private boolean noWait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait. The request continues after a timeout.")
  private @Nullable Integer timeout;

  @Option(
      names = "--from",
      paramLabel = "CLUSTER",
      description =
          "Site that has the VM: primary, dr or a cluster's name (default: the site where it runs).")
  private @Nullable String from;

  @Mixin private final Connection clusters;

  public ProtectCommand() {
    this(new Connection());
  }

  ProtectCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "Deployment to use if several manage the VM's namespace.")
  void deployment(String name) {
    clusters.deployment = name;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    String namespace = clusters.namespace();
    ApiServer api = clusters.site(Role.QUORUM).orElse(clusters.sites().getFirst()).api();
    Zone zone = zone(api, namespace);
    terminal.println("Deployment: " + zone.deployment());
    String name =
        request(api, new ProtectionTarget(zone, namespace, ApiServer.segment("VM name", vm)));
    String resource = " protect " + name + " -n " + zone.namespace();
    if (noWait) {
      terminal.println("  Check progress:  " + clusters.kubectl(api.name()) + " get" + resource);
      return 0;
    }
    Optional<ProtectionRequestStatus> end;
    try (ProgressPrinter printer = new ProgressPrinter(terminal)) {
      end =
          new ObjectWatch(api, ResourceKind.PROTECTION_REQUEST, zone.namespace(), name)
              .follow(printer, timeout, observed -> show(printer, status(observed)))
              .map(ProtectCommand::status);
    }
    if (end.isEmpty()) {
      terminal.failure("Timed out waiting, but the protection request continues");
      terminal.println("  Check progress:  " + clusters.kubectl(api.name()) + " get" + resource);
      return Outcome.TIMED_OUT.code();
    }
    String message = Objects.requireNonNullElse(end.get().message(), "");
    if ("Failed".equals(end.get().phase())) {
      terminal.failure(message);
      terminal.println(
          "  Delete the request:  " + clusters.kubectl(api.name()) + " delete" + resource);
      return ExitCodes.FAILED;
    }
    if (!message.startsWith(OperatorModel.REPLICATED)) {
      terminal.failure(message);
      return ExitCodes.FAILED;
    }
    terminal.success(message);
    terminal.println(
        "  Next:  pgctl create protectiongroup <group> --vm " + vm + " -n " + namespace);
    return 0;
  }

  /** Returns the name of the VM's ProtectionRequest, which is created if there is none. */
  private String request(ApiServer api, ProtectionTarget target) {
    String home = target.zone().namespace();
    Optional<JsonNode> existing =
        api.list(ResourceKind.PROTECTION_REQUEST, home).stream()
            .filter(target::isOf)
            // A second request for a VM fails, and has no disks.
            .max(Comparator.comparing(request -> request.path("status").has("disks")));
    if (existing.isPresent()) {
      return resume(api, target, existing.get());
    }
    String source = source(target);
    for (String name : target.requestNames()) {
      try {
        api.create(
            ApiServer.path(ResourceKind.PROTECTION_REQUEST, home),
            manifest(name, target.namespace(), source));
        clusters
            .terminal()
            .println(
                "Requested protection for %s/%s on %s as ProtectionRequest %s"
                    .formatted(target.namespace(), vm, source, name));
        return name;
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.ALREADY_EXISTS) {
          throw e;
        }
        existing =
            api.find(ApiServer.path(ResourceKind.PROTECTION_REQUEST, home, name))
                .filter(target::isOf);
        if (existing.isPresent()) {
          return resume(api, target, existing.get());
        }
      }
    }
    throw new Failure(
        Failure.Kind.CONFLICT,
        "the names %s belong to ProtectionRequests of other VMs. Create a request with another name with kubectl"
            .formatted(String.join(", ", target.requestNames())));
  }

  private String resume(ApiServer api, ProtectionTarget target, JsonNode request) {
    String name = request.at("/metadata/name").asText();
    if (request.path("metadata").has("deletionTimestamp")) {
      throw new Failure(
          Failure.Kind.CONFLICT,
          "the protection of %s/%s is still being removed (%s). Run this command again once the request is gone: %s wait --for=delete protect/%s -n %s --timeout=10m"
              .formatted(
                  target.namespace(),
                  vm,
                  status(request).message(),
                  clusters.kubectl(api.name()),
                  name,
                  target.zone().namespace()));
    }
    clusters
        .terminal()
        .println(
            "Protection for %s/%s was already requested as ProtectionRequest %s"
                .formatted(target.namespace(), vm, name));
    return name;
  }

  private String source(ProtectionTarget target) {
    if (from == null) {
      return target.site(clusters.workloads());
    }
    String site = target.zone().resolve(from);
    if (!target.zone().sites().contains(site)) {
      throw new UsageError(
          "--from is %s; it must be %s"
              .formatted(Failure.quoted(from), String.join(" or ", target.zone().sites())));
    }
    return site;
  }

  /** The deployment that the VM's namespace belongs to. */
  private Zone zone(ApiServer api, String namespace) {
    Optional<Zone> zone = DeploymentChoice.ofNamespace(clusters, api, namespace);
    if (zone.filter(Zone::usesOperator).isPresent()) {
      return zone.get();
    }
    throw new Failure(
        Failure.Kind.REFUSED,
        zone.isEmpty()
            ? "no deployment on " + api.name() + " manages namespace " + namespace
            : "VMs in namespace "
                + namespace
                + " use LINSTOR volumes, which are already replicated."
                + " To protect the VM, run: pgctl create protectiongroup <group> --vm "
                + vm
                + " -n "
                + namespace);
  }

  private ObjectNode manifest(String name, String namespace, String source) {
    ObjectNode manifest = JsonNodeFactory.instance.objectNode();
    manifest.put("apiVersion", ResourceKind.PROTECTION_REQUEST.apiVersion());
    manifest.put("kind", ResourceKind.PROTECTION_REQUEST.kind());
    manifest.putObject("metadata").put("name", name);
    return manifest.set("spec", spec(vm, namespace, source));
  }

  public static ObjectNode spec(String vm, String namespace, String source) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("vmName", vm)
        .put("vmNamespace", namespace)
        .put("sourceCluster", source);
  }

  /** Returns whether the request has finished. */
  private static boolean show(ProgressPrinter printer, ProtectionRequestStatus status) {
    boolean finished = "Protected".equals(status.phase()) || "Failed".equals(status.phase());
    printer.phase(finished ? null : status.phase(), status.message());
    return finished;
  }

  private static ProtectionRequestStatus status(JsonNode request) {
    return LenientRecords.status(request, ProtectionRequestStatus.class);
  }
}
