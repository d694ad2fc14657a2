package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.linstor.Definition;
import io.siterecovery.common.linstor.Node;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Storage.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.QuorumLinstor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Asks LINSTOR and the sites what decides whether disks can be attached.
 *
 * <p>A read never fails. A failover needs neither these rights nor a path from here to LINSTOR, so
 * whatever is refused or late is reported as unknown.
 */
public final class StorageReader {

  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** LINSTOR's HTTP server accepts 8 KiB of headers. */
  private static final int RESOURCES_PER_CALL = 50;

  private final Ports ports;
  private final TenantRuntime runtime;
  private final SharedReads<List<JsonNode>> shared;

  public StorageReader(Ports ports, TenantRuntime runtime) {
    this.ports = ports;
    this.runtime = runtime;
    this.shared = new SharedReads<>(runtime::now, Duration.ofSeconds(2));
  }

  /**
   * @param volumes by VM, as in {@link Storage#volumes}
   * @param source the site that has to detach them first, if any
   * @param patience after which the answers so far are the result
   */
  public Future<Storage> read(
      Map<String, List<Volume>> volumes,
      Optional<ClusterId> source,
      ClusterId target,
      Duration patience) {
    return volumes.isEmpty()
        ? Future.succeededFuture(Storage.UNREAD)
        : new Reading(volumes, patience).run(source, target);
  }

  /** The calls for one result. They all run at once. */
  private final class Reading {

    private final Map<String, List<Volume>> volumes;
    private final Duration patience;
    private final LinstorRoute linstor = LinstorRoute.of(ports);
    private final List<Future<?>> linstorCalls = new ArrayList<>();
    private final List<Promise<?>> awaited = new ArrayList<>();
    private final Set<String> unknown = new TreeSet<>();
    private boolean isLinstorDown;

    Reading(Map<String, List<Volume>> volumes, Duration patience) {
      this.volumes = volumes;
      this.patience = patience;
    }

    Future<Storage> run(Optional<ClusterId> source, ClusterId target) {
      var controller = controller();
      var driver = driver(target, list(target, ResourceKind.CSI_NODE, null));
      var sourceDriver =
          source
              .map(site -> driver(site, Future.succeededFuture(Optional.empty())))
              .orElseGet(() -> Future.succeededFuture(CsiDriver.UNKNOWN));
      var sharedBlock = sharedBlock(target);
      // Another reading may share a call that this one has given up on.
      Future.join(linstorCalls).onComplete(_ -> linstor.close());
      TenantExecutor.Timer timer = runtime.executor().after(patience, this::giveUp);
      return Future.all(controller, driver, sourceDriver, sharedBlock)
          .map(_ -> {
            timer.cancel();
            return new Storage(
                volumes,
                controller.result(),
                driver.result(),
                sourceDriver.result().controller() == CsiDriver.Controller.DOWN,
                sharedBlock.result(),
                List.copyOf(unknown));
          });
    }

    private void giveUp() {
      String late = "no answer within %d ms".formatted(patience.toMillis());
      awaited.forEach(answer -> answer.tryFail(new TimeoutException(late)));
    }

    private Future<Storage.Controller> controller() {
      var nodes = attempt("LINSTOR", shared.get("satellites", () -> get("/v1/nodes")));
      Set<String> missing = new HashSet<>();
      List<Future<?>> calls = new ArrayList<>(List.of(nodes));
      volumes.values().stream()
          .flatMap(List::stream)
          .map(Volume::resource)
          .distinct()
          .gather(Gatherers.windowFixed(RESOURCES_PER_CALL))
          .forEach(some -> calls.add(missing(some).map(missing::addAll)));
      LinstorProxy at = LinstorProxy.of(ports);
      return Future.all(calls)
          .map(_ ->
              new Storage.Controller(
                  isLinstorDown
                      ? Optional.of(
                          "the namespace %s of the cluster %s"
                              .formatted(at.namespace(), at.cluster().name()))
                      : Optional.empty(),
                  nodes.result().map(StorageReader::online),
                  missing));
    }

    /** LINSTOR ignores the case of names. */
    private Future<List<String>> missing(List<String> resources) {
      String query = "?resource_definitions=" + String.join("&resource_definitions=", resources);
      return attempt("LINSTOR", get("/v1/resource-definitions" + query))
          .map(answer ->
              answer.stream()
                  .map(found ->
                      found.stream()
                          .map(d -> lower(Definition.of(d).name()))
                          .collect(Collectors.toSet()))
                  .flatMap(known -> resources.stream().filter(r -> !known.contains(lower(r))))
                  .toList());
    }

    private Future<List<JsonNode>> get(String path) {
      var call = linstor.call("GET", path, null, TIMEOUT).map(LinstorResponses::list);
      linstorCalls.add(call);
      return call;
    }

    private Future<CsiDriver> driver(ClusterId site, Future<Optional<List<JsonNode>>> csiNodes) {
      var controllers = list(site, ResourceKind.POD, CsiDriver.CONTROLLER_PODS);
      var nodePods = list(site, ResourceKind.POD, CsiDriver.NODE_PODS);
      return Future.all(controllers, nodePods, csiNodes)
          .map(_ -> {
            CsiDriver driver =
                CsiDriver.of(
                    controllers.result(),
                    nodePods.result().orElse(List.of()),
                    csiNodes.result().orElse(List.of()));
            if (nodePods.result().isPresent() && driver.readyOn().isEmpty()) {
              unknown.add("%s has no pod with the label %s".formatted(site, CsiDriver.NODE_PODS));
            }
            return driver;
          });
    }

    private Future<Optional<List<JsonNode>>> list(
        ClusterId site, ResourceKind kind, @Nullable String labels) {
      return attempt(
          "the %s of %s".formatted(kind.plural(), site),
          shared.get(
              site + " " + kind + " " + labels,
              () ->
                  ports
                      .cluster(site.name())
                      .list(kind, null, labels)
                      .map(all -> all.stream().<JsonNode>map(KubernetesJson::tree).toList())));
    }

    private Future<Set<String>> sharedBlock(ClusterId site) {
      Set<Volume> used = new HashSet<>();
      Set<String> found = new HashSet<>();
      List<Future<?>> reads =
          volumes.values().stream()
              .flatMap(ofVm -> ofVm.stream().distinct())
              .filter(volume -> !used.add(volume))
              .distinct()
              .<Future<?>>map(
                  volume -> isSharedBlock(site, volume).map(is -> is && found.add(volume.pvc())))
              .toList();
      return Future.all(reads).map(found);
    }

    private Future<Boolean> isSharedBlock(ClusterId site, Volume volume) {
      var read =
          ports
              .cluster(site.name())
              .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, volume.namespace(), volume.claim())
              .map(pvc ->
                  pvc.map(KubernetesJson::tree).filter(StorageReader::isSharedBlock).isPresent());
      return attempt("PVC " + volume.pvc(), read).map(is -> is.orElse(false));
    }

    private <T> Future<Optional<T>> attempt(String what, Future<T> call) {
      Promise<T> answer = Promise.promise();
      awaited.add(answer);
      call.onComplete(answer::tryComplete, answer::tryFail);
      return answer
          .future()
          .map(Optional::of)
          .otherwise(failure -> {
            if (QuorumLinstor.hasNoEndpoints(failure)) {
              isLinstorDown = true;
            } else {
              unknown.add("%s could not be read: %s".formatted(what, why(failure)));
            }
            return Optional.empty();
          });
    }
  }

  private static Map<String, Boolean> online(List<JsonNode> nodes) {
    Map<String, Boolean> online = new HashMap<>();
    nodes.stream().map(Node::of).forEach(node -> online.put(lower(node.name()), node.online()));
    return online;
  }

  private static boolean isSharedBlock(JsonNode pvc) {
    return pvc.at("/spec/volumeMode").asText().equals("Block")
        && pvc.at("/spec/accessModes")
            .valueStream()
            .anyMatch(mode -> mode.asText().equals("ReadWriteMany"));
  }

  private static String why(Throwable failure) {
    if (failure instanceof KubernetesFailure refused && refused.code() == 403) {
      return "the control plane lacks the permission; apply the current roles in deploy/";
    }
    return failure instanceof LinstorRefusal || failure instanceof TimeoutException
        ? String.valueOf(failure.getMessage())
        : SiteUsage.why(failure);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
