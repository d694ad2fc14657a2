package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.tenants.adapter.KafkaUsers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclBindingFilter;

/**
 * A world whose deployments are created through the onboarding API, with an account for each role.
 */
final class OnboardedWorld implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  final FailoverWorld in;
  final OnboardingApi api;

  /** Tokens by role; empty for a caller without a role. */
  final Map<String, String> tokens = new LinkedHashMap<>();

  /**
   * @param groups for which there are machines {@code group-<n>-vm-1}
   */
  OnboardedWorld(int groups) {
    in =
        new FailoverWorld((folder, home, vmStop, vmBoot) ->
            EmbeddedWorld.onboarded(folder, home, groups, vmStop, vmBoot));
    api = OnboardingApi.of(in.world.onboardingApi(), adminToken());
    tokens.put("platform-admin", api.token());
    for (String role : List.of("viewer", "operator", "tenant-admin")) {
      tokens.put(role, hire(role));
    }
    tokens.put("stranger", hire(""));
    tokens.put("nobody", "");
  }

  @Override
  public void close() {
    in.close();
  }

  private String adminToken() {
    try {
      return Files.readString(
              in.world.kubeconfig("cluster3").resolveSibling("platform-admin.token"))
          .strip();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Creates an account with a role in dr-prod, or without one if the role is empty. */
  private String hire(String role) {
    String account = role.isEmpty() ? "stranger" : "prod-" + role;
    in.quorum.ok("create", "serviceaccount", account, "-n", "default");
    if (!role.isEmpty()) {
      in.quorum.ok(
          "create",
          "rolebinding",
          account,
          "-n",
          "dr-prod",
          "--clusterrole=siterecovery-" + role,
          "--serviceaccount=default:" + account);
    }
    return in.quorum.ok("create", "token", account, "-n", "default").strip();
  }

  /** The group {@code production/group-1}, protected by the deployment prod. */
  void protectGroup() {
    api.untilPhase("prod", "Active");
    in.primary.apply(FailoverWorld.group(CANONICAL, "production", "group-1", "group-1-vm-1"));
    FailoverWorld.healthy(in.primary, "production", "group-1");
  }

  /** Topics, enabled users and rights in Kafka whose names begin like this. */
  List<String> kafka(String prefix) throws Exception {
    List<String> found = new ArrayList<>();
    var admin = in.world.kafka().admin();
    admin.listTopics().names().get(20, TimeUnit.SECONDS).stream()
        .filter(topic -> topic.startsWith(prefix))
        .forEach(topic -> found.add("topic " + topic));
    admin.describeUserScramCredentials().all().get(20, TimeUnit.SECONDS).values().stream()
        .filter(user -> user.name().startsWith(prefix))
        .filter(user ->
            user.credentialInfos().stream()
                .anyMatch(one -> one.iterations() != KafkaUsers.DISABLED_ITERATIONS))
        .forEach(user -> found.add("user " + user.name()));
    admin.describeAcls(AclBindingFilter.ANY).values().get(20, TimeUnit.SECONDS).stream()
        .filter(acl -> acl.entry().principal().startsWith("User:" + prefix))
        .forEach(acl -> found.add("right " + acl));
    return found;
  }

  /** An order on the clusters of prod, with a name and a namespace of its own. */
  String request(String name) {
    ObjectNode request = JSON.createObjectNode().put("name", name);
    request.putArray("allowedCidrs").add("127.0.0.0/8");
    request.putArray("namespaces").add(name);
    request.putArray("acceptedDrbdVersions").add("9.3.3");
    ObjectNode clusters = request.putObject("clusters");
    for (String role : List.of("primary", "dr")) {
      String kubeconfig =
          in.quorum.ok(
              "get",
              "secret",
              role + "-kubeconfig",
              "-n",
              "dr-prod",
              "-o",
              "jsonpath={.data.kubeconfig}");
      clusters
          .putObject(role)
          .put("name", role + "-of-" + name)
          .put("kubeconfig", decoded(kubeconfig.strip()));
    }
    return request.toString();
  }

  static String decoded(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }

  static ObjectNode parsed(String json) throws IOException {
    return (ObjectNode) JSON.readTree(json);
  }
}
