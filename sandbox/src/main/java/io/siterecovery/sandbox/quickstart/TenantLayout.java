package io.siterecovery.sandbox.quickstart;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The deployments that share the two sites, and their machines.
 *
 * @param onboarded whether they are created through the tenant-manager rather than by applying
 *     objects, as from Git
 * @param agentActions whether the deployments have {@code drbdActions: Agent}
 */
record TenantLayout(
    List<Deployment> deployments, List<Machine> machines, boolean onboarded, boolean agentActions) {

  TenantLayout(List<Deployment> deployments, List<Machine> machines, boolean onboarded) {
    this(deployments, machines, onboarded, false);
  }

  TenantLayout withAgentActions() {
    return new TenantLayout(deployments, machines, onboarded, true);
  }

  static TenantLayout documented(QuickstartOptions options) {
    return new TenantLayout(Deployment.ALL, Plan.machines(options), false);
  }

  /** The same deployments, created through the tenant-manager. */
  static TenantLayout onboarded(QuickstartOptions options) {
    return new TenantLayout(Deployment.ALL, Plan.machines(options), true);
  }

  /**
   * The deployment {@code prod} with only these VMs, in the namespace {@code production}. A VM
   * named {@code staging/<name>} adds the deployment {@code staging}.
   */
  static TenantLayout onboarded(Map<String, DiskLayout> vms) {
    List<Machine> machines = new ArrayList<>();
    vms.forEach((name, layout) ->
        machines.add(
            new Machine(
                    name.startsWith("staging/") ? "staging" : "production",
                    name.replace("staging/", ""),
                    Machine.REPLICATED,
                    true)
                .with(layout)));
    boolean hasStaging = machines.stream().anyMatch(vm -> vm.namespace().equals("staging"));
    return new TenantLayout(
        hasStaging ? Deployment.ALL : List.of(Deployment.PROD), List.copyOf(machines), true);
  }

  /**
   * Applies a {@code --layout} option.
   *
   * @param option {@code [NAMESPACE/VM=]LAYOUT}; without a VM it applies to all
   * @throws IllegalArgumentException if the VM or the layout is unknown
   */
  TenantLayout withLayout(String option) {
    int equals = option.indexOf('=');
    DiskLayout layout = DiskLayout.parse(option.substring(equals + 1));
    String vm = option.substring(0, Math.max(0, equals));
    Predicate<Machine> selected =
        m -> m.isReplicated() && (equals < 0 || vm.equals(m.namespace() + "/" + m.name()));
    if (machines.stream().noneMatch(selected)) {
      throw new IllegalArgumentException(
          "no VM \"%s\" with a replicated disk exists. Specify one such as production/web-vm-1"
              .formatted(vm));
    }
    return new TenantLayout(
        deployments,
        machines.stream().map(m -> selected.test(m) ? m.with(layout) : m).toList(),
        onboarded,
        agentActions);
  }

  /** A deployment with VMs on ordinary disks, which the DRBD Operator can replicate. */
  static TenantLayout ofDrbdOperator(String deployment, String namespace, String... vms) {
    List<Machine> machines = new ArrayList<>();
    for (String vm : vms) {
      machines.add(new Machine(namespace, vm, Machine.PLAIN, machines.size() % 2 == 0));
    }
    return new TenantLayout(
        List.of(new Deployment(deployment, List.of(namespace), "drbd-operator")),
        List.copyOf(machines),
        true);
  }

  /**
   * Onboarded deployments {@code tenant-<n>}, each with a namespace of the same name.
   *
   * @param groups the number of VMs in each group of a deployment
   */
  static TenantLayout tenants(int deployments, List<Integer> groups) {
    List<Deployment> all = new ArrayList<>();
    List<Machine> machines = new ArrayList<>();
    for (int number = 1; number <= deployments; number++) {
      String name = "tenant-" + number;
      all.add(new Deployment(name, List.of(name)));
      for (int group = 1; group <= groups.size(); group++) {
        machines.addAll(Machine.ofGroup(name, group, groups.get(group - 1)));
      }
    }
    return new TenantLayout(List.copyOf(all), List.copyOf(machines), true);
  }
}
