package io.siterecovery.simulator.world;

import java.util.List;

/**
 * A group of VMs that fail over together.
 *
 * @param onQuorumCluster whether the user defines it in {@code dr-<d>} and not on a workload
 *     cluster
 */
public record Group(
    String deployment,
    String namespace,
    String name,
    List<Machine> machines,
    boolean onQuorumCluster) {

  public List<String> members() {
    return machines.stream().map(Machine::name).toList();
  }

  Group ofDrbdOperator() {
    return new Group(
        deployment,
        namespace,
        name,
        machines.stream().map(Machine::ofDrbdOperator).toList(),
        onQuorumCluster);
  }

  public String ownershipName() {
    return namespace + "." + name;
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
