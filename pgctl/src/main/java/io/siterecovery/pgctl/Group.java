package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A ProtectionGroup as one cluster shows it. Its fields are read from the JSON on demand, because
 * filling records by reflection takes as long as the request itself.
 *
 * @param cluster the cluster that shows it
 */
record Group(String cluster, JsonNode resource) {

    static final String READY = "ReadyForFailover";
    static final String SYNCED = "Synced";
    static final String INVALID = "ValidationFailed";
    static final String OWNED = "Owned";
    static final String EMERGENCY = "ReadyForEmergency";
    static final String STANDBY_LOSS = "ToleratesStandbyLoss";
    static final String SPLIT_BRAIN = "SplitBrainSuspected";

    /** DRBD disk states from which a failover can start a VM. */
    private static final Set<String> USABLE_DISKS = Set.of("UpToDate", "Consistent");

    private static final int DEFAULT_PRIORITY = 3;

    /**
     * A VM of the group, as its status shows it.
     *
     * @param disks the state of each PVC's disk on this cluster
     */
    record Vm(String name, String state, @Nullable String reason, Map<String, String> disks) {

        /** Stopped on purpose: a VM that should run and does not has a reason. */
        boolean isSwitchedOff() {
            return state.equals("Stopped") && reason == null;
        }

        boolean isNotRecovered() {
            return state.equals("LeftBehind");
        }

        /** For example "disk data is Inconsistent". */
        List<String> unusableDisks() {
            return disks.entrySet().stream()
                    .filter(disk -> !USABLE_DISKS.contains(disk.getValue()))
                    .map(disk -> "disk " + disk.getKey() + " is " + disk.getValue())
                    .toList();
        }
    }

    String namespace() {
        return resource.at("/metadata/namespace").asText();
    }

    String name() {
        return resource.at("/metadata/name").asText();
    }

    Instant created() {
        return Timestamps.read(
                resource.at("/metadata/creationTimestamp").asText("1970-01-01T00:00:00Z"));
    }

    /** {@code <namespace>/<name>}, as messages call it. */
    String id() {
        return namespace() + "/" + name();
    }

    GroupName groupName() {
        return new GroupName(namespace(), name());
    }

    /** The group on a command line. */
    String argument() {
        return name() + " -n " + namespace();
    }

    long epoch() {
        return status("ownershipEpoch").asLong();
    }

    /** The cluster that may run it; null while none may. */
    @Nullable String holder() {
        return status("activeCluster").asText(null);
    }

    /** True if this cluster may run it. The deployment may call the cluster by another name. */
    boolean isHeldHere() {
        return cluster.equals(holder()) || running() > 0;
    }

    int priority() {
        return spec("priority").asInt(DEFAULT_PRIORITY);
    }

    boolean shallRun() {
        return !spec("desiredState").asText().equals("stopped");
    }

    /** The names of its VMs. */
    List<String> names() {
        return spec("virtualMachines").valueStream().map(vm -> vm.path("name").asText()).toList();
    }

    List<Vm> members() {
        return status("virtualMachines")
                .valueStream()
                .map(
                        vm ->
                                new Vm(
                                        vm.path("name").asText(),
                                        vm.path("state").asText(),
                                        vm.path("reason").asText(null),
                                        disks(vm)))
                .toList();
    }

    private static Map<String, String> disks(JsonNode vm) {
        Map<String, String> disks = new TreeMap<>();
        for (JsonNode volume : vm.path("volumes")) {
            disks.put(volume.path("pvc").asText(), volume.path("localDisk").asText("Unknown"));
        }
        return disks;
    }

    /** VMs that an earlier failover skipped. They are stopped at both sites. */
    List<Vm> notRecovered() {
        return members().stream().filter(Vm::isNotRecovered).toList();
    }

    /** VMs that this cluster is trying to run, without success so far. */
    List<Vm> notRunning() {
        if (!isHeldHere() || !shallRun()) {
            return List.of();
        }
        return members().stream()
                .filter(vm -> !Set.of("Running", "Missing").contains(vm.state()))
                .filter(vm -> !vm.isSwitchedOff() && !vm.isNotRecovered())
                .toList();
    }

    /** Whether this cluster has the VM and its data. Only a dry run checks everything. */
    boolean canStartHere(Vm vm) {
        return vm.disks().isEmpty() ? !is(INVALID) : vm.unusableDisks().isEmpty();
    }

    int size() {
        return spec("virtualMachines").size();
    }

    long running() {
        return members().stream().filter(vm -> vm.state().equals("Running")).count();
    }

    /** The word of a field of its status, or a dash. */
    String word(String field) {
        return status(field).asText("-");
    }

    /** What would be lost if the group's cluster failed now, in the words of every other view. */
    String dataAtRisk() {
        JsonNode risk = status("dataAtRisk");
        return DataLossText.atRisk(
                risk.isObject()
                        ? ResourceJson.read("status.dataAtRisk", risk, DataAtRisk.class)
                        : null,
                Instant.now());
    }

    Optional<Condition> condition(String type) {
        return status("conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asText().equals(type))
                .findFirst()
                .map(
                        condition ->
                                new Condition(
                                        type,
                                        condition.path("status").asText(),
                                        condition.path("reason").asText(),
                                        condition.path("message").asText(),
                                        null,
                                        null));
    }

    boolean is(String type) {
        return condition(type).filter(condition -> condition.status().equals("True")).isPresent();
    }

    boolean isFalse(String type) {
        return condition(type).filter(condition -> condition.status().equals("False")).isPresent();
    }

    /** The reason of a condition, or a dash. */
    String reason(String type) {
        return condition(type).map(Condition::reason).orElse("-");
    }

    /** The first line of a condition's message. */
    String message(String type) {
        return condition(type)
                .map(Condition::message)
                .map(KubectlCommands::toPgctl)
                .flatMap(message -> message.lines().findFirst())
                .orElse("no status yet");
    }

    /** True while a Failover has taken it from one site and not yet given it to another. */
    boolean isMoving() {
        return reason(OWNED).equals("Moving");
    }

    /** True if it runs nowhere, during a Failover or after one that could not roll back. */
    boolean isBetweenSites() {
        return isMoving() || reason(OWNED).equals("LeftBetween");
    }

    /** The reason against a planned failover in one word; {@code Ready} if there is none. */
    String readiness() {
        return holder() == null && is(INVALID) ? INVALID : reason(READY);
    }

    boolean isReady() {
        return readiness().equals("Ready");
    }

    boolean isResyncing() {
        return is("Reprotecting");
    }

    boolean hasDiverged() {
        return is(SPLIT_BRAIN) && reason(SPLIT_BRAIN).equals("Diverged");
    }

    /** True if an emergency failover is known to need no confirmation. */
    boolean recoversUnattended() {
        return reason(EMERGENCY).equals("Unattended") && notRecovered().isEmpty();
    }

    private JsonNode spec(String field) {
        return resource.path("spec").path(field);
    }

    private JsonNode status(String field) {
        return resource.path("status").path(field);
    }
}
