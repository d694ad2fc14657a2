package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinstorRestTest {

  @AutoClose private final DrbdWorld drbd = DrbdWorld.start();
  private final LinstorRest linstor = new LinstorRest(drbd, Duration.ZERO);

  @BeforeEach
  void there_is_a_replicated_disk() {
    drbd.addNode("one", "alpha");
    drbd.addNode("two", "bravo");
    drbd.resources()
        .create("r0", 1 << 20, List.of("alpha", "bravo"), new Options(Protocol.C, Quorum.OFF));
  }

  @Test
  void only_a_node_that_is_listed_as_offline_can_be_declared_lost() {
    drbd.powerOff("alpha");
    drbd.linstor().destroy(List.of("alpha"));
    drbd.powerOn("alpha");

    assertThat(connections()).containsExactlyInAnyOrder("OFFLINE", "ONLINE");
    assertThat(call("DELETE", "nodes/bravo/lost").body().toString())
        .contains("Node 'bravo' still connected");
    assertThat(call("DELETE", "nodes/alpha/lost").code()).isEqualTo(200);

    assertThat(connections()).as("the new host has joined").containsOnly("ONLINE");
    assertThat(call("DELETE", "nodes/alpha/lost").code()).isEqualTo(500);
  }

  @Test
  void a_resource_definition_names_the_pvc_that_it_was_created_for() {
    drbd.linstor().createdFor("r0", "shop", "root");

    assertThat(
            call("GET", "resource-definitions/r0")
                .body()
                .findValuesAsText("Aux/csi.storage.k8s.io/pvc/name"))
        .containsExactly("root");
  }

  @Test
  void a_restored_resource_gets_its_tie_breaker_when_a_diskless_client_leaves() {
    drbd.addNode("one", "client");
    drbd.addNode("three", "arbiter");
    Options majority = new Options(Protocol.C, Quorum.MAJORITY);
    List<Long> size = List.of(1L << 20);
    List<String> disks = List.of("alpha", "bravo");
    drbd.create(new ResourceDefinition("original", size, disks, List.of("arbiter"), majority));
    drbd.create(new ResourceDefinition("copy", size, disks, List.of(), majority));
    drbd.linstor().inheritTieBreaker("original", "copy");

    drbd.linstor().grant("client", "copy");
    drbd.linstor().revoke("client", "copy");

    assertThat(drbd.resources().replicas("copy"))
        .extracting(replica -> replica.node())
        .containsExactlyInAnyOrder("alpha", "bravo", "arbiter");
  }

  private List<String> connections() {
    return call("GET", "nodes").body().findValuesAsText("connection_status");
  }

  private ProxiedService.Response call(String method, String path) {
    return linstor.respond(
        new ProxiedService.Request(
            method, List.of(("v1/" + path).split("/", -1)), List.of(), MissingNode.getInstance()));
  }
}
