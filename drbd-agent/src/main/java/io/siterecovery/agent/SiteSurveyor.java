package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.agent.core.SiteSurvey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads a {@link SiteSurvey} from the API server of the node's cluster. */
final class SiteSurveyor {

    static final String FENCING_TOKEN = "siterecovery.trilio.io/claim";

    /** Kubelets renew their Lease every 10 s. A failover and the return of a site take longer. */
    private static final Duration LEASE_AGE = Duration.ofSeconds(40);

    private static final Set<String> SELF_STARTING = Set.of("Always", "RerunOnFailure", "Once");

    private final KubernetesCalls calls;

    SiteSurveyor(KubernetesCalls calls) {
        this.calls = calls;
    }

    SiteSurvey read(Instant now) throws IOException, InterruptedException {
        List<Set<String>> claims = pvcsOfProtectedVms();
        if (claims.isEmpty()) {
            return SiteSurvey.EMPTY;
        }
        Map<String, Set<String>> volumes = new HashMap<>();
        calls.forEach(
                "/api/v1/persistentvolumes",
                volume ->
                        volumes.computeIfAbsent(
                                        key(volume.at("/spec/claimRef")), _ -> new HashSet<>(2))
                                .add(VolumeOwners.resourceOf(volume)));
        Set<String> running = runningNodes(now);
        Set<String> inUse = new HashSet<>();
        Set<String> noted = new HashSet<>();
        calls.forEach(
                "/api/v1/nodes",
                json -> {
                    NodeObject node = new NodeObject(json);
                    Set<String> primaries = node.memory().own();
                    noted.addAll(primaries);
                    noted.addAll(node.memory().nearby());
                    noted.addAll(node.memory().demoted());
                    noted.addAll(node.memory().moved());
                    // The annotations of any other node may predate the loss of the site.
                    if (node.isOpenSinceBoot()
                            && running.contains(json.at("/metadata/name").asText())) {
                        inUse.addAll(primaries);
                    }
                });
        List<Set<String>> vms =
                claims.stream()
                        .map(
                                vm ->
                                        vm.stream()
                                                .flatMap(
                                                        claim ->
                                                                volumes
                                                                        .getOrDefault(
                                                                                claim, Set.of())
                                                                        .stream())
                                                .collect(Collectors.toSet()))
                        .toList();
        return new SiteSurvey(vms, inUse, noted);
    }

    /**
     * Only members of a group count, because nothing would release a VM with a copied token. A
     * member needs no token once its group has an active site: it may have been created again while
     * the control plane could not reach this site.
     */
    private List<Set<String>> pvcsOfProtectedVms() throws IOException, InterruptedException {
        Map<String, Set<String>> members = new HashMap<>();
        Set<String> managed = new HashSet<>();
        calls.forEach(
                "/apis/siterecovery.trilio.io/v1alpha1/protectiongroups",
                group -> {
                    String namespace = group.at("/metadata/namespace").asText();
                    for (JsonNode vm : group.at("/spec/virtualMachines")) {
                        String name = vm.path("name").asText();
                        members.computeIfAbsent(namespace, _ -> new HashSet<>()).add(name);
                        if (!group.at("/status/activeCluster").asText().isEmpty()) {
                            managed.add(namespace + "/" + name);
                        }
                    }
                });
        List<Set<String>> claims = new ArrayList<>();
        for (Map.Entry<String, Set<String>> namespace : members.entrySet()) {
            calls.forEach(
                    "/apis/kubevirt.io/v1/namespaces/" + namespace.getKey() + "/virtualmachines",
                    vm -> {
                        if (namespace.getValue().contains(vm.at("/metadata/name").asText())
                                && (vm.at("/metadata/annotations").has(FENCING_TOKEN)
                                        || managed.contains(key(vm.path("metadata"))))
                                && isSetToRun(vm.path("spec"))) {
                            claims.add(pvcsOf(namespace.getKey(), vm));
                        }
                    });
        }
        return claims;
    }

    private static boolean isSetToRun(JsonNode spec) {
        return spec.path("running").asBoolean()
                || SELF_STARTING.contains(spec.path("runStrategy").asText());
    }

    private static Set<String> pvcsOf(String namespace, JsonNode vm) {
        return vm.at("/spec/template/spec/volumes")
                .valueStream()
                .map(
                        volume ->
                                volume.at("/persistentVolumeClaim/claimName").asText()
                                        + volume.at("/dataVolume/name").asText())
                .map(claim -> namespace + "/" + claim)
                .collect(Collectors.toSet());
    }

    private Set<String> runningNodes(Instant now) throws IOException, InterruptedException {
        Set<String> running = new HashSet<>();
        calls.forEach(
                "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
                lease -> {
                    if (isAfter(lease.at("/spec/renewTime").asText(), now.minus(LEASE_AGE))) {
                        running.add(lease.at("/metadata/name").asText());
                    }
                });
        return running;
    }

    private static boolean isAfter(String time, Instant limit) {
        try {
            return Instant.parse(time).isAfter(limit);
        } catch (DateTimeParseException neverRenewed) {
            return false;
        }
    }

    private static String key(JsonNode reference) {
        return reference.path("namespace").asText() + "/" + reference.path("name").asText();
    }
}
