package io.siterecovery.pgctl.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node n1 was lost with its site, and a new node has its name. The data is on n2. */
class RebuildReplicasCommandTest {

  private static final String PROXY =
      "/three/api/v1/namespaces/piraeus-datastore/services/linstor-controller:3370/proxy/v1/";
  private static final String LOSE = "DELETE nodes/n1/lost ";
  private static final long ERROR = 0xC000_0000_0000_0000L;

  @TempDir private Path folder;
  @AutoClose private FakeClusters clusters;
  private final ArrayNode replicas = JsonNodeFactory.instance.arrayNode();
  private final List<String> changes = new CopyOnWriteArrayList<>();

  private volatile String snapshots = "[]";
  private volatile Runnable afterReadingReplicas = () -> {};

  /** The status of n1 in each response after its removal. The last one stays. */
  private final Deque<String> node = new ConcurrentLinkedDeque<>(List.of("ONLINE"));

  /** The HTTP status with which LINSTOR refuses a path. */
  private final Map<String, Integer> refusals = new ConcurrentHashMap<>();

  @BeforeEach
  void siteWasReplaced() throws IOException {
    clusters = new FakeClusters(folder);
    clusters.serve(PROXY, this::linstor);
    zone("{}");
    for (String disk : List.of("a", "b")) {
      group(
          disk,
          "ReplicasMissing",
          "linstor node lost n1",
          "linstor resource create n1 %s --storage-pool thin".formatted(disk));
      replica(disk, "n1", "");
      replica(disk, "n2", "UpToDate");
    }
    group("other-tenant/c", "LostNodesRemain", "linstor node lost n2");
  }

  @Test
  void removes_the_old_node_once_and_waits_for_the_new_one() throws Exception {
    node.addFirst("OFFLINE");
    assertThat(rebuild("--yes")).isZero();
    assertThat(changes).containsExactly(LOSE, create("a"), create("b"));
    assertThat(node).containsExactly("ONLINE");
  }

  @Test
  void names_the_snapshots_that_go_and_keeps_a_last_copy_unless_its_loss_is_accepted()
      throws Exception {
    snapshots =
        """
        [{'resource_name':'a','name':'s','flags':['SUCCESSFUL'],'nodes':['n1','n2']},
         {'resource_name':'b','name':'s','flags':['SUCCESSFUL'],'nodes':['n1']},
         {'resource_name':'c','name':'s','flags':['SUCCESSFUL'],'nodes':['n2']}]\
        """;
    assertThat(rebuild("--yes")).isOne();
    assertThat(clusters.printed().replaceAll("\\s+", " "))
        .contains("other nodes keep 1 snapshot of a.", "last copy of 1 snapshot of b");
    assertThat(changes).isEmpty();
    assertThat(rebuild("--accept-loss")).isZero();
  }

  @Test
  void the_drbd_operator_has_another_procedure() {
    clusters.objects.values().stream()
        .filter(object -> object.path("kind").asText().equals("ProtectionZone"))
        .forEach(zone -> zone.withObject("/spec").put("storageModel", "drbd-operator"));
    assertThatThrownBy(() -> rebuild("--yes"))
        .hasMessageContaining("protect a VM again")
        .hasMessageNotContaining("LINSTOR");
    assertThat(changes).isEmpty();
  }

  @Test
  void changes_nothing_without_a_confirmation() throws Exception {
    assertThat(rebuild("--dry-run")).isZero();
    assertThat(rebuild("--timeout=1")).isOne();
    assertThat(clusters.printed()).contains("lost node n1, with 2 replicas", "--yes");
    assertThat(changes).isEmpty();
  }

  @Test
  void the_last_copy_of_any_volume_needs_its_own_consent() throws Exception {
    replica("local", "n1", "");
    assertThat(rebuild("--yes")).isOne();
    assertThat(clusters.printed()).contains("given up: local", "--accept-loss");
    assertThat(changes).isEmpty();
    assertThat(rebuild("--accept-loss")).isZero();
  }

  /** LINSTOR keeps the last disk state of a replica that it is taking away. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE",
        "DRBD_DELETE",
        "INACTIVE",
        "INACTIVATING",
        "EVICTED",
        "EVACUATE",
        "DISK_REMOVE_REQUESTED",
        "DISK_REMOVING",
        "DISK_ADDING"
      })
  void a_replica_that_is_out_of_service_is_no_surviving_copy(String flag) throws Exception {
    replica("local", "n1", "");
    replica("local", "n2", "UpToDate").putArray("flags").add(flag);
    assertThat(rebuild("--yes")).isOne();
    assertThat(clusters.printed().replaceAll("\\s+", " ")).contains("given up: local");
    assertThat(changes).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'nodes':['n1','n2'],'snapshots':[{'node_name':'n1'},{'node_name':'n2','flags':['DELETE']}]",
        "'nodes':['n1','offline']",
        "'nodes':['n1','evacuating']"
      })
  void a_snapshot_survives_only_where_it_can_be_restored(String copies) throws Exception {
    snapshots = "[{'resource_name':'a','name':'s','flags':['SUCCESSFUL'],%s}]".formatted(copies);
    assertThat(rebuild("--yes")).isOne();
    assertThat(clusters.printed()).contains("last copy of 1 snapshot of a");
    assertThat(changes).isEmpty();
  }

  @Test
  void a_copy_that_goes_after_the_confirmation_stops_everything() {
    replica("local", "n1", "");
    ObjectNode survivor = replica("local", "n2", "UpToDate");
    afterReadingReplicas = () -> survivor.putArray("flags").add("DELETE");
    assertThatThrownBy(() -> rebuild("--yes")).hasMessageContaining("Run this command again");
    assertThat(changes).isEmpty();
  }

  @Test
  void an_answer_that_is_no_list_does_not_mean_that_there_are_no_snapshots() {
    snapshots = "{}";
    assertThatThrownBy(() -> rebuild("--yes")).hasMessageContaining("did not come from");
    assertThat(changes).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "linstor node lost n2, no up-to-date replica of a",
    "linstor resource delete n2 a, unknown command"
  })
  void a_harmful_or_unknown_command_stops_everything(String command, String why) {
    group("c", "ReplicasMissing", command);
    assertThatThrownBy(() -> rebuild("--accept-loss")).hasMessageContaining(why);
    assertThat(changes).isEmpty();
  }

  @Test
  void a_second_run_does_only_the_rest() throws Exception {
    group("a", "ReplicasMissing", "linstor node lost gone", "linstor resource create n1 a");
    group("b", "ReplicasMissing", "linstor resource create n1 b --storage-pool thin");
    replicas.remove(2);
    assertThat(rebuild("--yes")).isZero();
    assertThat(changes).containsExactly(create("b"));
  }

  @ParameterizedTest
  @ValueSource(ints = {201, 500})
  void a_refused_replica_does_not_hold_up_the_others(int status) throws Exception {
    refusals.put("resource-definitions/a/resources", status);
    assertThat(rebuild("--yes")).isOne();
    assertThat(clusters.printed()).contains("a: LINSTOR: refused");
    assertThat(changes).containsExactly(LOSE, create("b"));
  }

  @ParameterizedTest
  @CsvSource({"500, LINSTOR: refused", "403, run the linstor commands"})
  void nothing_is_created_if_the_old_node_stays(int status, String message) {
    refusals.put("nodes/n1/lost", status);
    assertThatThrownBy(() -> rebuild("--yes")).hasMessageContaining(message);
    assertThat(changes).isEmpty();
  }

  @Test
  void names_what_the_new_cluster_lacks() throws Exception {
    group("a", "AgentsMissing");
    group("b", "ReplicasMissing", "linstor resource create n3 b");
    assertThat(clusters.run(RebuildReplicasCommand::new, "prod", "--yes", "--timeout=1")).isOne();
    assertThat(clusters.printed()).contains("AgentsMissing", "n3 is not online in LINSTOR");
  }

  @Test
  void calls_a_url_but_keeps_the_credentials_of_another_one() throws Exception {
    clusters.serve("/v1/", this::linstor);
    zone(
        "{url: '%s'}"
            .formatted(clusters.connection().sites().getFirst().api().address().resolve("/")));
    assertThat(rebuild("--yes")).isZero();
    clusters.put(
        "three",
        ResourceKind.SECRET,
        "dr-prod/linstor-credentials",
        "data: {token: eA==, url: eA==}");
    assertThatThrownBy(() -> rebuild("--yes")).hasMessageContaining("are not sent to");
  }

  private int rebuild(String option) throws Exception {
    return clusters.run(RebuildReplicasCommand::new, "prod", option);
  }

  private static String create(String disk) {
    return "POST resource-definitions/%s/resources [{'resource':{'name':'%1$s','node_name':'n1','props':{'StorPoolName':'thin'}}}]"
        .formatted(disk)
        .replace('\'', '"');
  }

  private void zone(String linstor) {
    clusters.put(
        "three",
        ResourceKind.PROTECTION_ZONE,
        "dr-prod/prod",
        "spec: {primary: {name: one}, dr: {name: two}, namespaces: [shop], linstor: %s}"
            .formatted(linstor));
  }

  private void group(String name, String reason, String... commands) {
    clusters.put(
        "two",
        ResourceKind.PROTECTION_GROUP,
        name,
        """
        status:
          activeCluster: two
          conditions: [{type: ReplicasRebuilt, status: 'False', reason: %s}]
          findings: [{reason: ReplicasRebuilt, action: {commands: %s}}]
        """
            .formatted(
                reason, Stream.of(commands).map(RebuildReplicasCommandTest::typed).toList()));
  }

  /** A command as the control plane lists it. */
  private static String typed(String command) {
    String[] words = command.split(" ", -1);
    String change =
        switch (words[2]) {
          case "lost" -> ", linstor: {type: RemoveNode, node: %s}".formatted(words[3]);
          case "create" ->
              ", linstor: {type: AddReplica, node: %s, resource: %s, pool: %s}"
                  .formatted(words[3], words[4], words.length > 6 ? words[6] : null);
          default -> "";
        };
    return "{command: %s%s}".formatted(command, change);
  }

  private ObjectNode replica(String resource, String on, String state) {
    ObjectNode replica = replicas.addObject().put("name", resource).put("node_name", on);
    replica.putArray("volumes").addObject().putObject("state").put("disk_state", state);
    return replica;
  }

  private void linstor(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().replaceFirst(".*/v1/", "");
    String body =
        switch (path) {
          case "view/snapshots" -> snapshots;
          case "view/resources" -> {
            String view = replicas.toString();
            afterReadingReplicas.run();
            yield view;
          }
          case "view/storage-pools" -> "[{'node_name':'n1','storage_pool_name':'thin'}]";
          case "nodes" ->
              """
              [{'name':'n1','connection_status':'%s'},
               {'name':'n2','connection_status':'ONLINE'},
               {'name':'offline','connection_status':'OFFLINE'},
               {'name':'evacuating','connection_status':'ONLINE','flags':['EVACUATE']}]\
              """
                  .formatted(node.size() > 1 && changes.contains(LOSE) ? node.pop() : node.peek());
          case String _ when refusals.containsKey(path) ->
              "[{'ret_code':1,'message':'done'},{'ret_code':%d,'message':'refused'}]"
                  .formatted(ERROR);
          default -> {
            changes.add(
                exchange.getRequestMethod()
                    + " "
                    + path
                    + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            yield "[{'ret_code':1,'message':'done'}]";
          }
        };
    try (exchange) {
      FakeClusters.respond(
          exchange, refusals.getOrDefault(path, 200), ClusterReplies.json(body.replace('\'', '"')));
    }
  }
}
