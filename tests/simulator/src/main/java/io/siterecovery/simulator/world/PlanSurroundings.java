package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.List;

/**
 * What a plan needs besides its groups: CronJobs for its hooks, a Job controller, and a target that
 * has room for the groups only if one of two other VMs stops.
 */
public final class PlanSurroundings {

  public static final String NAMESPACE = "shop";

  /** The hook whose first attempt fails. */
  public static final String FLAKY = "recover";

  public static final String OFFERED = "runner";

  /** The larger of the two VMs, whose owner has not offered it. */
  public static final String NOT_OFFERED = "builder";

  private static final Author OWNER = Author.ofUser("owner");

  private final World world;
  private final EventQueue events;

  public PlanSurroundings(World world, EventQueue events, List<String> hooks) {
    this.world = world;
    this.events = events;
    for (String site : List.of(World.EAST, World.WEST)) {
      hooks.forEach(hook -> createCronJob(world.at(site), hook));
      world.at(site).listen(this::playJob);
      world.layout().groups().stream()
          .flatMap(group -> group.machines().stream())
          .forEach(vm -> size(world.at(site), vm));
    }
  }

  private static void createCronJob(ApiServer site, String name) {
    ObjectNode cronJob = Objects.object(ResourceKind.CRON_JOB, NAMESPACE, name);
    cronJob.withObject("/metadata/annotations").put(ApiGroups.HOOK_FOR, "prod/shop");
    cronJob
        .withObject("/spec/jobTemplate/spec/template/spec")
        .putArray("containers")
        .addObject()
        .put("name", name);
    site.create(OWNER, ResourceKind.CRON_JOB, cronJob);
  }

  public void withdrawConsent(String hook) {
    world
        .at(World.WEST)
        .update(
            OWNER,
            new ObjectKey(ResourceKind.CRON_JOB, NAMESPACE, hook),
            cronJob ->
                cronJob.withObject("/metadata/annotations").put(ApiGroups.HOOK_FOR, "prod/other"));
  }

  private void playJob(ApiServer.Change change) {
    if (change.before() == null && change.key().kind().equals(ResourceKind.JOB)) {
      String outcome = change.key().name().endsWith(FLAKY + "-1") ? "Failed" : "Complete";
      events.after(
          EventQueue.SECOND / 2,
          () ->
              change
                  .server()
                  .update(
                      Author.SYSTEM,
                      change.key(),
                      job ->
                          job.withObject("/status")
                              .putArray("conditions")
                              .addObject()
                              .put("type", outcome)
                              .put("status", "True")));
    }
  }

  private static void size(ApiServer site, Machine vm) {
    site.update(
        Author.SYSTEM,
        new ObjectKey(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name()),
        tree ->
            tree.withObject("/spec/template/spec/domain/resources/requests").put("memory", "1Gi"));
    for (String claim : vm.claims()) {
      site.update(
          Author.SYSTEM,
          new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, vm.namespace(), claim),
          tree -> tree.withObject("/spec").putArray("accessModes").add("ReadWriteOnce"));
    }
  }

  /** Leaves 2 GiB at the target. */
  public void fillTarget() {
    ApiServer west = world.at(World.WEST);
    String node = world.layout().nodes(World.WEST).getFirst();
    west.update(
        Author.SYSTEM,
        new ObjectKey(ResourceKind.NODE, "", node),
        tree -> tree.withObject("/status/allocatable").put("memory", "7Gi"));
    for (String name : List.of(OFFERED, NOT_OFFERED)) {
      ObjectNode vm =
          Objects.virtualMachine(new Machine(NAMESPACE, name, List.of(), true, null), true);
      vm.withObject("/metadata/labels")
          .put(ApiGroups.SUSPENDABLE, Boolean.toString(name.equals(OFFERED)));
      west.create(OWNER, ResourceKind.VIRTUAL_MACHINE, vm);
      ObjectNode pod = Objects.object(ResourceKind.POD, NAMESPACE, name);
      pod.withObject("/metadata")
          .putArray("ownerReferences")
          .addObject()
          .put("kind", "VirtualMachineInstance")
          .put("name", name);
      pod.putObject("spec")
          .put("nodeName", node)
          .putArray("containers")
          .addObject()
          .withObject("/resources/requests")
          .put("memory", name.equals(OFFERED) ? "2Gi" : "3Gi");
      west.create(Author.KUBEVIRT, ResourceKind.POD, pod);
    }
  }

  public static boolean isHalted(Stored vm) {
    return Admission.halted(vm.tree());
  }
}
