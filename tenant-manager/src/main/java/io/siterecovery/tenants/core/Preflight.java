package io.siterecovery.tenants.core;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.InspectionResult.Answered;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.InspectionResult.NotTried;
import io.siterecovery.tenants.core.InspectionResult.Silent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks whether a cluster meets the requirements of a deployment. */
public final class Preflight {

    private static final int MIN_MINOR_VERSION = 28;
    private static final int MINOR_VERSION_WITH_POLICIES = 30;
    private static final String FENCE_POLICIES =
            "validatingadmissionpolicies.admissionregistration.k8s.io";
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);
    private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_SHOWN = 5;
    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,4})\\.(\\d{1,4}).*");
    private static final String DRBD_OPERATOR = "drbd-operator";
    private static final String LINSTOR_CSI = "linstor.csi.linbit.com";

    /** The checks, in the order of the report. */
    public enum Check {
        KUBECONFIG,
        CREDENTIAL,
        REACHABLE,
        CLUSTER,
        VERSION,
        RIGHTS,
        VIRTUALIZATION,
        STORAGE,
        LINSTOR,
        DEFINITIONS,
        FENCE,
        AGENTS,
        CLOCK;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether another kubeconfig could solve a failure of this check. */
        public boolean isAboutCredential() {
            return switch (this) {
                case KUBECONFIG, CREDENTIAL, REACHABLE, CLUSTER, RIGHTS -> true;
                case VERSION, VIRTUALIZATION, STORAGE, LINSTOR, DEFINITIONS, FENCE, AGENTS, CLOCK ->
                        false;
            };
        }
    }

    public enum Outcome {
        OK,
        WARNING,
        FAILED,
        UNKNOWN;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of a check.
     *
     * @param message what was seen, and what to do unless the outcome is OK
     */
    public record Finding(Check check, Outcome outcome, String message) {}

    /**
     * Runs all checks.
     *
     * @param expectedSite id of the cluster in the deployment's zone; null if the zone has none
     */
    public static List<Finding> judge(
            InspectionResult seen,
            @Nullable String expectedSite,
            String storageModel,
            Instant now) {
        return switch (seen) {
            case NotTried(String why) -> List.of(failed(Check.KUBECONFIG, why));
            case Silent(String why) ->
                    List.of(ok(Check.KUBECONFIG, "accepted"), failed(Check.REACHABLE, why));
            case Answered answered -> judge(answered, expectedSite, storageModel, now);
        };
    }

    /**
     * Whether no check failed. Warnings and unknown results do not keep a deployment from becoming
     * Active.
     */
    public static boolean passed(List<Finding> findings) {
        return findings.stream().noneMatch(finding -> finding.outcome() == Outcome.FAILED);
    }

    /** The failed checks in one sentence. */
    public static String summary(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.outcome() == Outcome.FAILED)
                .map(finding -> finding.check().word() + ": " + finding.message())
                .collect(Collectors.joining("; "));
    }

    private static List<Finding> judge(
            Answered seen, @Nullable String expectedSite, String storageModel, Instant now) {
        List<Finding> findings = new ArrayList<>();
        findings.add(ok(Check.KUBECONFIG, "accepted"));
        findings.add(ok(Check.REACHABLE, "answers"));
        findings.add(cluster(seen.siteId(), expectedSite));
        findings.add(version(seen.version(), seen.resources().contains(FENCE_POLICIES)));
        boolean operator = storageModel.equals(DRBD_OPERATOR);
        findings.add(
                rights(seen.denied().stream().filter(r -> operator || !isForOperator(r)).toList()));
        findings.add(virtualization(seen.groups()));
        findings.add(storage(seen, storageModel));
        if (seen.provisioners().contains(LINSTOR_CSI)) {
            findings.add(linstor(seen.linstor()));
        }
        findings.add(definitions(seen.resources()));
        findings.add(agents(seen.agents(), now));
        findings.add(clock(seen));
        return List.copyOf(findings);
    }

    private static Finding cluster(String site, @Nullable String expected) {
        return expected == null || expected.startsWith(site)
                ? ok(Check.CLUSTER, "site-" + site)
                : failed(
                        Check.CLUSTER,
                        "the kubeconfig leads to site-"
                                + site
                                + ", not to the cluster in the ProtectionZone. If a new cluster replaces a lost one, run pgctl deployment replace-site");
    }

    /**
     * @param refuses whether the API server can refuse to start a fenced VM
     */
    private static Finding version(String version, boolean refuses) {
        Matcher matcher = VERSION.matcher(version);
        if (!matcher.matches()) {
            return new Finding(
                    Check.VERSION, Outcome.UNKNOWN, "the cluster does not report its version");
        }
        int major = Integer.parseInt(matcher.group(1));
        int minor = Integer.parseInt(matcher.group(2));
        String shown = major + "." + minor;
        if (major == 1
                && minor >= MIN_MINOR_VERSION
                && minor < MINOR_VERSION_WITH_POLICIES
                && !refuses) {
            return new Finding(
                    Check.VERSION,
                    Outcome.WARNING,
                    "Kubernetes "
                            + shown
                            + " serves no ValidatingAdmissionPolicy: a VM that another tool starts"
                            + " at the wrong site is not refused, but stopped again within seconds;"
                            + " upgrade to 1."
                            + MINOR_VERSION_WITH_POLICIES
                            + " or later");
        }
        return major > 1 || minor >= MIN_MINOR_VERSION
                ? ok(Check.VERSION, "Kubernetes " + shown)
                : failed(
                        Check.VERSION,
                        "Kubernetes " + shown + "; 1." + MIN_MINOR_VERSION + " or later is needed");
    }

    private static Finding rights(List<NeededRight> all) {
        if (all.isEmpty()) {
            return ok(Check.RIGHTS, "all rights of rbac-workload.yaml are granted");
        }
        List<NeededRight> denied = all.stream().filter(right -> !isForTests(right)).toList();
        if (denied.isEmpty()) {
            return new Finding(
                    Check.RIGHTS,
                    Outcome.WARNING,
                    "TestFailovers cannot be carried out; apply rbac-workload.yaml");
        }
        if (denied.stream().allMatch(Preflight::isForQuiescing)) {
            return new Finding(
                    Check.RIGHTS,
                    Outcome.WARNING,
                    "groups with shutdown: Quiesce wait for their guests to shut down; apply"
                            + " rbac-workload.yaml");
        }
        denied = denied.stream().filter(right -> !isForQuiescing(right)).toList();
        String lost = lostWithout(denied);
        denied = denied.stream().filter(right -> !isOfLaterReleases(right)).toList();
        if (denied.isEmpty()) {
            return new Finding(Check.RIGHTS, Outcome.WARNING, lost + "; apply rbac-workload.yaml");
        }
        String some =
                denied.stream()
                        .limit(MAX_SHOWN)
                        .map(NeededRight::toString)
                        .collect(Collectors.joining(", "));
        String more =
                denied.size() > MAX_SHOWN ? " and " + (denied.size() - MAX_SHOWN) + " more" : "";
        boolean secretsOnly = denied.stream().allMatch(right -> right.resource().equals("secrets"));
        return secretsOnly
                ? new Finding(
                        Check.RIGHTS,
                        Outcome.WARNING,
                        "missing rights: " + some + more + "; Secrets of VMs will not be copied")
                : failed(
                        Check.RIGHTS,
                        "missing rights: " + some + more + "; apply rbac-workload.yaml");
    }

    /** The function that is lost without rights that roles of earlier releases lack. */
    private static String lostWithout(List<NeededRight> denied) {
        if (denied.stream().anyMatch(Preflight::isForMigrations)) {
            return "a VM that is migrated live to another cluster is not recognized, and would be"
                    + " started here again";
        }
        if (denied.stream().anyMatch(Preflight::isForCancellingStarts)) {
            return "pending start requests cannot be cancelled, so KubeVirt may start a halted VM";
        }
        if (denied.stream().allMatch(Preflight::isForStartRequests)) {
            return "VMs with runStrategy: Manual have Always while they start";
        }
        return denied.stream().anyMatch(Preflight::isForRemoval)
                ? "the admission policies of the fence cannot be removed with the deployment"
                : "it is not known beforehand whether VMs exceed the quotas and limits of their"
                        + " namespace";
    }

    private static boolean isForOperator(NeededRight right) {
        return right.group().equals(ApiGroups.DRBD) || isForSnapshots(right);
    }

    private static boolean isForSnapshots(NeededRight right) {
        return right.group().equals(ResourceKind.VOLUME_SNAPSHOT.group())
                || right.group().equals(ResourceKind.VOLUME_GROUP_SNAPSHOT.group());
    }

    /** Rights that roles of earlier releases lack, and that only TestFailovers need. */
    private static boolean isForTests(NeededRight right) {
        return right.resource().startsWith("testfailovers")
                || isForSnapshots(right)
                || right.resource().equals("networkpolicies")
                || right.resource().equals("jobs")
                || right.resource().equals("virtualmachineinstances/filesystemlist")
                || (right.resource().equals("namespaces") && !right.name().equals("kube-system"));
    }

    /** Rights that roles of earlier releases lack, and that a running deployment does not need. */
    private static boolean isForRemoval(NeededRight right) {
        return right.group().equals("admissionregistration.k8s.io")
                && (right.verb().equals("list") || right.verb().equals("delete"));
    }

    private static boolean isForQuiescing(NeededRight right) {
        return right.resource().endsWith("freeze")
                || (right.resource().equals("pods") && right.verb().equals("delete"));
    }

    private static boolean isForMigrations(NeededRight right) {
        return right.resource().equals("virtualmachineinstancemigrations");
    }

    private static boolean isForLimits(NeededRight right) {
        return right.resource().equals("resourcequotas") || right.resource().equals("limitranges");
    }

    private static boolean isForStartRequests(NeededRight right) {
        return right.resource().equals("virtualmachines/start");
    }

    private static boolean isForCancellingStarts(NeededRight right) {
        return right.resource().equals("virtualmachines/status");
    }

    private static boolean isOfLaterReleases(NeededRight right) {
        return isForStartRequests(right)
                || isForCancellingStarts(right)
                || isForRemoval(right)
                || isForMigrations(right)
                || isForLimits(right);
    }

    /**
     * Checks whether the deployment's account may write the fence.
     *
     * @param guards admission policies that let only another account write it in the deployment's
     *     namespaces
     */
    public static Finding fence(List<String> guards) {
        return guards.isEmpty()
                ? ok(Check.FENCE, "no other deployment guards the fence here")
                : failed(
                        Check.FENCE,
                        "VMs cannot be fenced: an admission policy of another deployment, perhaps"
                                + " a removed one, lets only its own account do so. If that"
                                + " deployment is gone: kubectl delete"
                                + " validatingadmissionpolicybinding,validatingadmissionpolicy "
                                + String.join(" ", guards));
    }

    private static Finding virtualization(Set<String> groups) {
        boolean kubevirt = groups.contains("kubevirt.io");
        boolean openshift =
                groups.contains("hco.kubevirt.io") && groups.contains("config.openshift.io");
        if (openshift) {
            return ok(Check.VIRTUALIZATION, "OpenShift Virtualization");
        }
        return kubevirt
                ? ok(Check.VIRTUALIZATION, "KubeVirt")
                : failed(Check.VIRTUALIZATION, "KubeVirt is not installed");
    }

    private static Finding storage(Answered seen, String declared) {
        boolean linstor = seen.provisioners().contains(LINSTOR_CSI);
        boolean operator = seen.groups().contains(ApiGroups.DRBD);
        boolean found = declared.equals(DRBD_OPERATOR) ? operator : linstor;
        if (found) {
            return ok(Check.STORAGE, declared);
        }
        Set<String> others = new TreeSet<>();
        if (linstor) {
            others.add("linstor");
        }
        if (operator) {
            others.add(DRBD_OPERATOR);
        }
        return failed(
                Check.STORAGE,
                declared
                        + " is declared as the storage model but is not installed"
                        + (others.isEmpty() ? "" : "; found: " + String.join(", ", others)));
    }

    /** LINSTOR's controller attaches volumes at both sites. */
    private static Finding linstor(Linstor seen) {
        List<String> warnings = new ArrayList<>();
        if (!seen.controllers().isEmpty()) {
            warnings.add(
                    "run LINSTOR's controller outside both sites: it runs on this one ("
                            + String.join(", ", seen.controllers())
                            + "), and without it the other site can attach no volume when this one"
                            + " is lost");
        }
        if (!seen.localOnly().isEmpty()) {
            warnings.add(
                    "set allowRemoteVolumeAccess: \"true\" in storage class "
                            + String.join(", ", seen.localOnly())
                            + ": a VM may be started on a node without a replica");
        }
        if (!seen.inPodNetwork().isEmpty()) {
            warnings.add(
                    "set hostNetwork: true for LINSTOR's satellites, in a"
                            + " LinstorSatelliteConfiguration: unless the sites share their pod"
                            + " networks, no data is replicated from or to "
                            + some(seen.inPodNetwork()));
        }
        if (!seen.lockedOut().isEmpty()) {
            warnings.add(
                    "add the toleration {key: siterecovery.trilio.io/not-ready, operator: Exists}"
                            + " to spec.tolerations of the LinstorCluster: the node agents close"
                            + " nodes with this taint until DRBD is connected, and without its"
                            + " satellite DRBD is never connected ("
                            + some(seen.lockedOut())
                            + ")");
        }
        return warnings.isEmpty()
                ? ok(Check.LINSTOR, "no controller of LINSTOR runs on this site")
                : new Finding(Check.LINSTOR, Outcome.WARNING, String.join("; ", warnings));
    }

    private static String some(List<String> names) {
        return names.stream().limit(MAX_SHOWN).collect(Collectors.joining(", "));
    }

    private static Finding definitions(Set<String> resources) {
        List<String> missing =
                List.of("protectiongroups", "failovers").stream()
                        .map(plural -> plural + "." + ApiGroups.CANONICAL)
                        .filter(name -> !resources.contains(name))
                        .toList();
        return missing.isEmpty()
                ? ok(Check.DEFINITIONS, "the custom resources are installed")
                : failed(
                        Check.DEFINITIONS,
                        "missing: "
                                + String.join(", ", missing)
                                + "; apply the CRDs of Site Recovery");
    }

    private static Finding agents(List<Agent> agents, Instant now) {
        List<String> fresh =
                agents.stream()
                        .filter(agent -> agent.lastBeat().plus(AGENT_TIMEOUT).isAfter(now))
                        .map(Agent::node)
                        .sorted()
                        .toList();
        if (fresh.isEmpty()) {
            return failed(
                    Check.AGENTS,
                    agents.isEmpty()
                            ? "no node agent has sent a heartbeat; install drbd-agent on the nodes"
                            : "no node agent has sent a heartbeat in the last "
                                    + AGENT_TIMEOUT.toSeconds()
                                    + " s");
        }
        String blind =
                agents.stream()
                        .filter(agent -> agent.drbd().equals(Agent.UNREADABLE))
                        .map(Agent::node)
                        .filter(fresh::contains)
                        .limit(MAX_SHOWN)
                        .collect(Collectors.joining(", "));
        if (!blind.isEmpty()) {
            return new Finding(
                    Check.AGENTS,
                    Outcome.WARNING,
                    "the state of DRBD cannot be read on "
                            + blind
                            + ", so no VM can be moved from or to there; the log of the node"
                            + " agent says why");
        }
        Set<String> versions =
                agents.stream().map(Agent::drbd).collect(Collectors.toCollection(TreeSet::new));
        String shown = fresh.size() + " alive; DRBD " + String.join(", ", versions);
        return fresh.size() < agents.size() || versions.size() > 1
                ? new Finding(
                        Check.AGENTS,
                        Outcome.WARNING,
                        shown + "; silent: " + (agents.size() - fresh.size()))
                : ok(Check.AGENTS, shown);
    }

    private static Finding clock(Answered seen) {
        if (seen.clockAhead().isEmpty()) {
            return new Finding(
                    Check.CLOCK, Outcome.UNKNOWN, "the cluster does not report its time");
        }
        Duration ahead = seen.clockAhead().get();
        return ahead.abs().compareTo(MAX_CLOCK_SKEW) <= 0
                ? ok(
                        Check.CLOCK,
                        "within " + MAX_CLOCK_SKEW.toSeconds() + " s of the control plane's clock")
                : new Finding(
                        Check.CLOCK,
                        Outcome.WARNING,
                        Math.abs(ahead.toSeconds())
                                + " s "
                                + (ahead.isNegative() ? "behind" : "ahead of")
                                + " the control plane's clock; synchronize the clocks, or the times"
                                + " in messages will differ");
    }

    private static Finding ok(Check check, String message) {
        return new Finding(check, Outcome.OK, message);
    }

    private static Finding failed(Check check, String message) {
        return new Finding(check, Outcome.FAILED, message);
    }

    private Preflight() {}
}
