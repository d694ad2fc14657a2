package io.siterecovery.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.siterecovery.common.OutOfServiceCheck.Reply;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OutOfServiceCheckTest {

  private static final String GROUPS = "/apis/siterecovery.trilio.io/v1alpha1/protectiongroups";
  private static final String VMS = "/apis/kubevirt.io/v1/virtualmachines";
  private static final String INSTANCES = "/apis/kubevirt.io/v1/virtualmachineinstances";
  private static final String PIRAEUS = "/apis/piraeus.io/v1";
  private static final String SATELLITE = PIRAEUS + "/linstorsatellites/n1";
  private static final String DOWN = "'reason':'HostLost','about':{'name':'n1'}";

  private final Map<String, Reply> replies =
      new HashMap<>(
          Map.of(
              GROUPS,
              found("{'items':[]}"),
              VMS,
              found("{'items':[]}"),
              INSTANCES,
              found("{'items':[]}"),
              PIRAEUS,
              found("{}")));

  @Test
  void only_groups_that_can_restart_at_the_site_allow_the_taint() {
    assertThat(with(DOWN + ",'action':{'name':'east','target':'east'}")).isEmpty();
    assertThat(with(DOWN + ",'action':{'name':'east','target':'west'}"))
        .contains("shop/db cannot restart", "pgctl node recover n1", "--to east");
    assertThat(refusal("shop/db")).as("it has failed over").isEmpty();
    assertThat(with(DOWN + ",'details':['shop/db cannot restart, because of a disk']"))
        .as("the other site is down too")
        .contains("because of a disk");
  }

  @Test
  void other_nodes_and_mere_replicas_do_not_matter() {
    assertThat(with(DOWN.replace("n1", "n2"))).isEmpty();
    assertThat(with(DOWN.replace("HostLost", "ReplicaNodeLost"))).isEmpty();
  }

  @Test
  void a_group_that_reports_nothing_about_its_nodes_is_a_risk() {
    assertThat(with("'reason':'InOperation'")).contains("shop/db is in a failover or a repair");
    assertThat(with("'reason':'Frozen'")).contains("shop/db is frozen");
  }

  @Test
  void only_a_retained_satellite_allows_the_taint() {
    assertThat(refusal()).as("the node has no satellite").isEmpty();
    replies.put(SATELLITE, found("{'spec':{'deletionPolicy':'Retain'}}"));
    assertThat(refusal()).isEmpty();
    for (String policy : Set.of("Delete", "Evacuate", "Future")) {
      replies.put(SATELLITE, found("{'spec':{'deletionPolicy':'%s'}}".formatted(policy)));
      assertThat(refusal()).contains("the deletionPolicy " + policy, "Set deletionPolicy: Retain");
    }
    replies.put(SATELLITE, found("{'spec':{}}"));
    assertThat(refusal()).contains("no deletionPolicy", "Upgrade Piraeus");
  }

  @Test
  void what_cannot_be_read_is_no_permission() {
    replies.put(SATELLITE, new Reply.Failed("timed out"));
    assertThat(refusal()).contains("get the LinstorSatellite n1 failed: timed out");
    replies.put(SATELLITE, new Reply.Forbidden());
    replies.put(PIRAEUS, new Reply.Failed("timed out"));
    assertThat(refusal()).contains("you may not get the LinstorSatellite n1");
    replies.remove(PIRAEUS);
    assertThat(refusal()).as("a cluster without Piraeus").isEmpty();

    replies.put(INSTANCES, new Reply.Forbidden());
    assertThat(refusal()).contains("you may not list the VirtualMachineInstances");
    replies.put(GROUPS, new Reply.Forbidden());
    assertThat(refusal()).contains("you may not list", "rbac-node-recovery.yaml");
    replies.remove(GROUPS);
    assertThat(refusal()).contains("failed: not found");
  }

  private String with(String finding) {
    replies.put(
        GROUPS,
        found(
            "{'items':[{'metadata':{'namespace':'shop','name':'db'},'status':{'findings':[{%s}]}}]}"
                .formatted(finding)));
    return refusal();
  }

  private String refusal(String... exempt) {
    return new OutOfServiceCheck(
            "n1", "east", path -> replies.getOrDefault(path, new Reply.NotFound()), Instant.EPOCH)
        .refusal(Set.of(exempt))
        .orElse("");
  }

  private static Reply found(String json) {
    try {
      return new Reply.Found(ResourceJson.mapper().readTree(json.replace('\'', '"')));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(json, e);
    }
  }
}
