package io.siterecovery.sandbox.quickstart;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.FaultInjector.Response;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Destroys a site with all its disks, and starts an empty cluster in its place. The new nodes have
 * the old names. Their agents start once a deployment has created their Kafka credential.
 */
final class SiteRebuild implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SiteRebuild.class);
  private static final long CREDENTIAL_POLL_MILLIS = 500;

  private final World world;
  private final Vertx vertx;
  private final Path home;
  private final StateFolder state;
  private final TenantLayout tenants;
  private final Map<Role, SiteApi> withoutAgents = new EnumMap<>(Role.class);
  private final ScheduledExecutorService installer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("agent-installer").factory());
  private int rebuilds;

  SiteRebuild(World world, Vertx vertx, Path home, StateFolder state, TenantLayout tenants) {
    this.world = world;
    this.vertx = vertx;
    this.home = home;
    this.state = state;
    this.tenants = tenants;
  }

  synchronized Response rebuild(String name) {
    Optional<Role> site =
        Stream.of(Role.PRIMARY, Role.DR)
            .filter(role -> role.cluster().equals(name) || role.word().equals(name))
            .findFirst();
    if (site.isEmpty()) {
      return Response.refused(
          "unknown site \"%s\". Valid names: cluster1 (primary), cluster2 (dr)", name);
    }
    if (!(world.clusters() instanceof EmbeddedClusters clusters)
        || !tenants.onboarded()
        || world.hardware().operator().isPresent()
        || clusters.server(Role.DR).equals(clusters.server(Role.QUORUM))) {
      return Response.refused(
          "a site can be rebuilt only in a quickstart with three embedded clusters and LINSTOR");
    }
    if (rebuilds++ == 0) {
      var _ =
          installer.scheduleWithFixedDelay(
              this::installAgents, 0, CREDENTIAL_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    rebuild(site.get(), clusters);
    return Response.done("%s", instructions(site.get()));
  }

  private void rebuild(Role site, EmbeddedClusters clusters) {
    world.hardware().destroy(site);
    world.stopPlayers(site);
    clusters.replace(site, vertx, state.subfolder("clusters/" + site.cluster() + "-" + rebuilds));
    SiteApi api = world.connect(vertx, clusters, site, home);
    WorkloadPlayers.installCrds(clusters.administrator(site));
    new Onboarding(clusters, Map.of(site, api), false).installDefinitions();
    MachineSetup.prepare(api, tenants.deployments());
    world.hardware().powerOn(site);
    world.startPlayers(clusters, site);
    for (Deployment deployment : tenants.deployments()) {
      state.write(kubeconfig(site, deployment), clusters.deployment(site, deployment));
    }
    withoutAgents.put(site, api);
  }

  private synchronized void installAgents() {
    try {
      for (SiteApi site : List.copyOf(withoutAgents.values())) {
        String secret = "site-" + site.siteId() + "-agents";
        if (!world.hardware().isDark(site.role())
            && world
                .api(Role.QUORUM)
                .find(ResourceKind.SECRET, PlatformAdmin.NAMESPACE, secret)
                .isPresent()) {
          world.startAgents(home, site.role());
          withoutAgents.remove(site.role());
        }
      }
    } catch (RuntimeException e) {
      LOG.atWarn().setCause(e).log("cannot install the agents of a new cluster; retrying");
    }
  }

  private String instructions(Role site) {
    String commands =
        tenants.deployments().stream()
            .map(deployment ->
                "  pgctl deployment replace-site %s --site %s --kubeconfig %s --server %s --token-file %s"
                    .formatted(
                        deployment.name(),
                        site.cluster(),
                        state.shown(kubeconfig(site, deployment)),
                        world.processes().onboardingApi(),
                        state.shown("platform-admin.token")))
            .collect(Collectors.joining("\n"));
    return """
    %s and all its disks were destroyed and replaced with an empty cluster: %s
    After you have recovered its VMs, add the new cluster as shown below. Its node agents then start automatically.
    %s
    Then run pgctl deployment rebuild-replicas for each deployment. A new node joins LINSTOR once the old node of its name is removed. To run linstor commands yourself, first run:
      export PATH=%s:$PATH\
    """
        .formatted(
            site.cluster(),
            state.shown(site.cluster() + ".kubeconfig"),
            commands,
            state.resolve("nodes/" + site.nodes().getFirst()).toAbsolutePath());
  }

  private static String kubeconfig(Role site, Deployment deployment) {
    return "new-%s-%s.kubeconfig".formatted(site.cluster(), deployment.name());
  }

  @Override
  public void close() {
    installer.shutdownNow();
  }
}
