package io.siterecovery.failover.core.fit;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Nodes and VMs for the tests of the start check. */
public final class Sites {

  public static final long GIB = 1L << 30;
  static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  static final Map<String, String> RUNS_VMS = Map.of("kubevirt.io/schedulable", "true");

  public static Nodes nodes(Map<String, NodeFact> byName) {
    return new Nodes(byName, Set.of("own/quorum"));
  }

  public static NodeFact node(long gibibytes) {
    return new NodeFact(
        META,
        true,
        false,
        List.of(),
        RUNS_VMS,
        null,
        Map.of("memory", gibibytes * GIB, "cpu", 4000L));
  }

  public static NodeFact cordoned() {
    return new NodeFact(META, true, true, List.of(), RUNS_VMS, null, null, null);
  }

  public static NodeFact notReady() {
    return new NodeFact(META, false, false, List.of(), RUNS_VMS, null, null, null);
  }

  public static Demand vm(String name, long gibibytes) {
    return vm(name, sized(new PodSize(gibibytes * GIB, 100, null, null)));
  }

  static Demand vm(String name, HostNeeds needs, String... selectors) {
    return Demand.of("shop", name, definition(needs, selectors), Map.of(), List.of());
  }

  public static HostNeeds sized(PodSize estimate) {
    return new HostNeeds(null, null, null, null, null, estimate, 2);
  }

  public static VirtualMachineDefinition definition(HostNeeds needs, String... selectors) {
    return new VirtualMachineDefinition(
        "d", List.of(), List.of(), false, null, List.of(selectors), needs, null, null, null, null);
  }

  /** Each obstacle as {@code CAUSE vm: detail}. */
  static List<String> obstacles(Nodes nodes, Usage usage, Demand... vms) {
    return StartCheck.of(nodes, usage, List.of(List.of(vms))).obstacles().stream()
        .map(one -> "%s %s: %s".formatted(one.cause(), one.vm(), one.detail()))
        .toList();
  }

  private Sites() {}
}
