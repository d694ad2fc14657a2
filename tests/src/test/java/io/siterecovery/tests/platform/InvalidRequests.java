package io.siterecovery.tests.platform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Orders that must be refused: every field missing, null, of another type, too long, and hostile.
 */
final class InvalidRequests {

  /**
   * An order, or a change of a deployment, that must be refused.
   *
   * @param path behind that of all deployments
   * @param pointer place of the fault; empty if there is none
   */
  record Bad(String method, String path, String what, String body, String pointer) {

    Bad(String what, String body, String pointer) {
      this("POST", "", what, body, pointer);
    }
  }

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private final ObjectNode good;
  private final List<Bad> all = new ArrayList<>();

  private InvalidRequests(ObjectNode good) {
    this.good = good;
  }

  /**
   * @param good a valid order
   */
  static List<Bad> all(ObjectNode good) {
    InvalidRequests bad = new InvalidRequests(good);
    bad.notEvenAnOrder();
    bad.misfits();
    bad.kubeconfigs();
    bad.changes();
    return bad.all;
  }

  private void notEvenAnOrder() {
    for (String body :
        List.of("", "{", "[]", "null", "3", "\"order\"", "{}", "{\"name\": \"x\"}")) {
      all.add(new Bad("body " + body, body, ""));
    }
    all.add(new Bad("deep", "[".repeat(100_000), ""));
    all.add(new Bad("large", "{\"name\": \"" + "x".repeat(1 << 20) + "\"}", ""));
  }

  private void misfits() {
    ObjectNode full = full();
    for (String pointer : pointers(full, "")) {
      for (Map.Entry<String, JsonNode> wrong : wrongValues().entrySet()) {
        JsonNode present = full.at(pointer);
        boolean fits = present.getNodeType() == wrong.getValue().getNodeType();
        if (!fits) {
          set(pointer, wrong.getValue(), wrong.getKey());
        }
      }
    }
    for (String name :
        List.of("", "-", "A", "a_b", "a.b", "../x", "a b", "é", "x".repeat(41), "a-", "🚀")) {
      set("/name", JSON.textNode(name), "name " + name);
    }
    for (String range :
        List.of("10.0.0.0", "10.0.0.0/33", "localhost/8", "::/129", "x", "10.0.0.0/8 ")) {
      set("/allowedCidrs", JSON.arrayNode().add(range), "range " + range);
    }
    set("/namespaces", JSON.arrayNode().add("kube-system"), "a namespace of Kubernetes");
    set(
        "/storageClassMappings",
        JSON.arrayNode()
            .add(JSON.objectNode().put("primaryStorageClass", "A B").put("drStorageClass", "b")),
        "a class that cannot exist");
    set("/unknown", JSON.textNode("x"), "a field that is none");
    set("/clusters/primary/exec", JSON.textNode("x"), "a field that is none");
    set("/storageModel", JSON.textNode("ceph"), "another word");
    set("/failureResponse", JSON.textNode("automatic"), "another word");
    set("/isolation", JSON.textNode("none"), "another word");
    set("/automaticDelaySeconds", JSON.numberNode(59), "too small");
    set("/limits", JSON.objectNode().put("groups", -1), "too small");
    set("/timeouts", JSON.objectNode().put("PATIENCE", 3), "a field that is none");
    set("/clusters/dr/name", good.at("/clusters/primary/name"), "the same cluster twice");
    set("/clusters/dr/name", JSON.textNode("quorum"), "the quorum cluster's name");
  }

  private ObjectNode full() {
    ObjectNode full = good.deepCopy();
    full.put("storageModel", "linstor").put("protocol", "C").put("isolation", "pooled");
    full.put("failureResponse", "Manual").put("taintPolicy", "Remove");
    full.put("automaticDelaySeconds", 60);
    full.putObject("limits").put("groups", 1).put("virtualMachines", 1);
    full.putObject("timeouts").put("FAILOVER_TIMEOUT", 1);
    full.putArray("namespaces").add("a");
    full.putArray("allowedCidrs").add("192.0.2.0/24");
    return full;
  }

  private static Map<String, JsonNode> wrongValues() {
    Map<String, JsonNode> values = new TreeMap<>();
    values.put("null", JSON.nullNode());
    values.put("a number", JSON.numberNode(-7));
    values.put("a text", JSON.textNode("\u0000"));
    values.put("a list", JSON.arrayNode().add(1));
    values.put("an object", JSON.objectNode().put("a", 1));
    values.put("a boolean", JSON.booleanNode(true));
    values.put("a fraction", JSON.numberNode(0.5));
    values.put("a list of lists", JSON.arrayNode().add(JSON.arrayNode().add("a")));
    return values;
  }

  private static List<String> pointers(JsonNode node, String at) {
    List<String> pointers = new ArrayList<>();
    node.properties()
        .forEach(field -> {
          String pointer = at + "/" + field.getKey();
          pointers.add(pointer);
          pointers.addAll(pointers(field.getValue(), pointer));
        });
    return pointers;
  }

  /**
   * Texts that are not kubeconfigs. {@link HostileKubeconfigs} has those that could cause calls or
   * reads.
   */
  private void kubeconfigs() {
    String kubeconfig = good.at("/clusters/primary/kubeconfig").asText();
    Map<String, String> odd = new TreeMap<>();
    odd.put("nested", "[".repeat(30_000));
    odd.put("nested maps", "{a: ".repeat(15_000));
    odd.put("an alias in itself", "a: &a [*a]\n" + kubeconfig);
    odd.put("a tag", "!!javax.script.ScriptEngineManager []");
    odd.put("a key twice", kubeconfig + "\nkind: Config\n");
    odd.put("two documents", kubeconfig + "\n---\n" + kubeconfig);
    odd.put("no text", "\u0000\u0001\u0002");
    odd.put("a number", "42");
    odd.put("nothing", " ");
    odd.put("billions", "a: &a [x,x,x]\nb: &b [*a,*a]\nc: [*b,*b]\n");
    for (int end = 20; end < kubeconfig.length(); end += kubeconfig.length() / 20) {
      odd.put("cut off after " + end, kubeconfig.substring(0, end));
    }
    odd.forEach((what, text) ->
        set("/clusters/primary/kubeconfig", JSON.textNode(text), "kubeconfig: " + what));
    set("/clusters/dr/kubeconfig", JSON.textNode("x".repeat(300_000)), "kubeconfig: too long");
  }

  /** Changes that violate the contract. They are refused before the deployment is looked up. */
  private void changes() {
    ObjectNode change = full();
    change.remove(List.of("name", "clusters", "storageModel", "protocol"));
    misfits("PATCH", "/any", change);
    ObjectNode cordon = JSON.objectNode().put("cordoned", true).put("reason", "audit");
    misfits("POST", "/any:cordon", cordon);
    ObjectNode rotation = JSON.objectNode().put("credential", "dr-kubeconfig");
    misfits("POST", "/any/credentials:rotate", rotation.put("kubeconfig", "any"));
  }

  private void misfits(String method, String path, ObjectNode sound) {
    for (Map.Entry<String, JsonNode> field : sound.properties()) {
      for (Map.Entry<String, JsonNode> wrong : wrongValues().entrySet()) {
        if (field.getValue().getNodeType() != wrong.getValue().getNodeType()) {
          ObjectNode body = sound.deepCopy();
          body.set(field.getKey(), wrong.getValue());
          String pointer = wrong.getValue().isNull() ? "" : "/" + field.getKey();
          String what = path + " " + field.getKey() + " " + wrong.getKey();
          all.add(new Bad(method, path, what, body.toString(), pointer));
        }
      }
    }
  }

  private void set(String pointer, JsonNode value, String what) {
    ObjectNode request = good.deepCopy();
    int last = pointer.lastIndexOf('/');
    String parent = pointer.substring(0, last);
    ObjectNode at = parent.isEmpty() ? request : request.withObject(parent);
    at.set(pointer.substring(last + 1), value);
    String reported = what.startsWith("a field that is none") || value.isNull() ? "" : top(pointer);
    all.add(new Bad(pointer + " " + what, request.toString(), reported));
  }

  private static String top(String pointer) {
    int second = pointer.indexOf('/', 1);
    return second < 0 ? pointer : pointer.substring(0, second);
  }
}
