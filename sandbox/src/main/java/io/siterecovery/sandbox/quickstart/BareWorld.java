package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.players.Delays;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.LinstorHttps;
import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Running VMs on the API servers of two sites, before any part of Site Recovery is installed. */
public final class BareWorld implements AutoCloseable {

  /** The VMs from the first example in the product documentation. */
  private static final Deployment ESTATE = new Deployment("prod", List.of("staging"));

  private static final List<Machine> MACHINES =
      Stream.of("web-vm-1", "web-vm-2")
          .map(name -> new Machine("staging", name, Machine.REPLICATED, true))
          .toList();

  private final CleanupStack cleanup = new CleanupStack();
  private final Path folder;
  private final Map<Role, String> administrators;

  private final List<WorkloadPlayers> players = new ArrayList<>();
  private final DrbdWorld drbd;

  private BareWorld(Path folder, Map<Role, String> administrators, Delays guests) {
    this.folder = folder;
    this.administrators = administrators;
    Vertx vertx = Vertx.vertx();
    cleanup.hold(
        () -> vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS));

    drbd = cleanup.hold(DrbdWorld.start());
    startMachines(vertx, guests);
  }

  /**
   * @param folder an empty one, for kubeconfigs and Kafka's data
   * @param primary an administrator's kubeconfig for that site; likewise {@code dr}
   */
  public static BareWorld start(Path folder, String primary, String dr, Delays guests) {
    return new BareWorld(folder, Map.of(Role.PRIMARY, primary, Role.DR, dr), guests);
  }

  private void startMachines(Vertx vertx, Delays guests) {
    StateFolder files = cleanup.hold(StateFolder.take(folder.resolve("kubeconfigs")));
    for (Role role : List.of(Role.PRIMARY, Role.DR)) {
      WorkloadPlayers.installCrds(administrator(role));
      role.nodes().forEach(node -> drbd.addNode(role.cluster(), node));
    }
    List<SiteApi> sites =
        Stream.of(Role.PRIMARY, Role.DR)
            .map(role ->
                cleanup.hold(
                    SiteApi.connect(vertx, role, files.write(role.word(), administrator(role)))))
            .toList();
    MachineSetup estate =
        new MachineSetup(sites.getFirst(), sites.getLast(), drbd, Replicas.DEFAULT);
    estate.prepareClusters(List.of(ESTATE));
    for (SiteApi site : sites) {
      Role role = site.role();
      players.add(
          cleanup.hold(
              WorkloadPlayers.start(
                  role.cluster(), administrator(role), drbd, guests, role.nodes())));
    }
    estate.place(MACHINES);
  }

  private String administrator(Role role) {
    return Objects.requireNonNull(administrators.get(role));
  }

  /**
   * A Kafka that a user brings.
   *
   * @param users the two that an administrator creates, with their passwords
   */
  public record OwnKafka(String bootstrap, Map<String, String> users) {}

  public OwnKafka startKafka() {
    EmbeddedKafka kafka = cleanup.hold(EmbeddedKafka.start(folder.resolve("kafka"), 0));
    return new OwnKafka(
        kafka.bootstrap(), new Messaging(kafka).prepareReplacement(kafka).passwords());
  }

  /** Starts a LINSTOR controller outside the clusters, which requires this token. */
  public LinstorHttps startLinstor(String token) {
    LinstorRest controller = new LinstorRest(drbd, World.SNAPSHOT);
    players.forEach(site -> site.serveSnapshots(controller));
    return cleanup.hold(new LinstorHttps(controller, token));
  }

  /** The guests' console logs at the primary site (0) or the DR site (1). */
  public PodLogs logs(int site) {
    return players.get(site).logs();
  }

  public DrbdWorld drbd() {
    return drbd;
  }

  @Override
  public void close() {
    cleanup.close();
  }
}
