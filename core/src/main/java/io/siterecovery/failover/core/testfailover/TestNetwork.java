package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpecProbeBuilder;
import io.siterecovery.model.TestIsolation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The network in which the copies of a plan find each other. It has a copy of each Service, and a
 * DNS server that knows only their production names, and forwards nothing.
 */
public final class TestNetwork {

  /** The name of the DNS server's Service, ConfigMap and Job. */
  public static final String DNS = "site-recovery-dns";

  private static final String IMAGE = "registry.k8s.io/coredns/coredns:v1.12.1";
  private static final String DOMAIN = "cluster.local";
  private static final int PORT = 5353;

  /**
   * The label value of the objects that a run's tests share. It includes the deployment, so that
   * another one cannot join the namespace by naming the run.
   */
  public static String owner(String deployment, String runUid) {
    return UUID.nameUUIDFromBytes((deployment + "/" + runUid).getBytes(StandardCharsets.UTF_8))
        .toString();
  }

  /**
   * The spec of a Service's copy, which only the namespace can reach; empty if it selects no pods.
   */
  public static Optional<ObjectNode> service(JsonNode original) {
    JsonNode wanted = original.path("spec");
    if (wanted.path("selector").isEmpty() || wanted.path("ports").isEmpty()) {
      return Optional.empty();
    }
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    ObjectNode selector = wanted.path("selector").deepCopy();
    spec.set(
        "selector",
        selector.put(ApiGroups.TEST_SOURCE, original.at("/metadata/namespace").asText()));
    ArrayNode ports = wanted.path("ports").deepCopy();
    ports.forEach(port -> ((ObjectNode) port).remove("nodePort"));
    return Optional.of(spec.set("ports", ports));
  }

  public static ObjectNode dnsService() {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.putObject("selector").put("job-name", DNS);
    ArrayNode ports = spec.putArray("ports");
    ports
        .addObject()
        .put("name", "dns")
        .put("protocol", "UDP")
        .put("port", 53)
        .put("targetPort", PORT);
    ports
        .addObject()
        .put("name", "dns-tcp")
        .put("protocol", "TCP")
        .put("port", 53)
        .put("targetPort", PORT);
    return spec;
  }

  /**
   * The configuration of CoreDNS. Other names do not exist, so that resolvers go on to their next
   * search domain.
   *
   * @param addresses of the copies, by {@code <service>.<namespace>} of the original
   */
  public static String corefile(Map<String, String> addresses) {
    String hosts =
        new TreeMap<>(addresses)
            .entrySet().stream()
                .map(one -> "    %s %s.svc.%s\n".formatted(one.getValue(), one.getKey(), DOMAIN))
                .collect(Collectors.joining());
    String names =
        addresses.keySet().stream()
            .sorted()
            .map(name -> "%s.svc.%s:%d".formatted(name, DOMAIN, PORT))
            .collect(Collectors.joining(" "));
    // The hosts plugin would answer SERVFAIL for a name below that of a Service.
    return """
    %s {
      template ANY ANY {
        match [.][^.]+[.][^.]+[.]svc[.]%s[.]$
        rcode NXDOMAIN
        fallthrough
      }
      hosts /dev/null {
    %s  }
    }
    .:%d {
      template ANY ANY {
        rcode NXDOMAIN
      }
    }
    """
        .formatted(names, DOMAIN, hosts, PORT);
  }

  /** The server is a Job, like all that a test runs. It ends with the namespace. */
  public static ObjectNode dnsJob(TestIsolation settings, JsonNode namespace) {
    Probe server =
        TestFailoverSpecProbeBuilder.builder()
            .name(DNS)
            .exec(new Probe.Exec(List.of("/coredns", "-conf", "/etc/coredns/Corefile")))
            .image(Objects.requireNonNullElse(settings.dnsImage(), IMAGE))
            .build();
    ObjectNode spec = ProbeJob.spec(server, Map.of(), namespace);
    spec.remove(List.of("activeDeadlineSeconds", "backoffLimit"));
    ObjectNode pod = spec.withObject("/template/spec");
    pod.putArray("volumes")
        .addObject()
        .put("name", "config")
        .putObject("configMap")
        .put("name", DNS);
    ObjectNode container = pod.withObject("/containers/0");
    container
        .putArray("volumeMounts")
        .addObject()
        .put("name", "config")
        .put("mountPath", "/etc/coredns");
    // The image's program has this file capability, and cannot be executed without it.
    container.withObject("/securityContext/capabilities").putArray("add").add("NET_BIND_SERVICE");
    return spec;
  }

  /**
   * Lets the copies of Services select the copy of a VM, and gives it the names of its original
   * namespace.
   *
   * @param dns the address of the DNS server, if there is one
   */
  public static void join(ObjectNode vm, String original, Optional<String> dns) {
    vm.withObject("/spec/template/metadata/labels").put(ApiGroups.TEST_SOURCE, original);
    dns.ifPresent(address -> {
      ObjectNode config =
          vm.withObject("/spec/template/spec").put("dnsPolicy", "None").putObject("dnsConfig");
      config.putArray("nameservers").add(address);
      config.putArray("searches").add(original + ".svc." + DOMAIN).add("svc." + DOMAIN).add(DOMAIN);
      config.putArray("options").addObject().put("name", "ndots").put("value", "5");
    });
  }

  private TestNetwork() {}
}
