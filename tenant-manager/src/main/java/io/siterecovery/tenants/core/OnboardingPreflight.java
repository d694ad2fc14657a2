package io.siterecovery.tenants.core;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.tenants.core.InspectionResult.Reachable;
import io.siterecovery.tenants.core.InspectionResult.Rejected;
import io.siterecovery.tenants.core.InspectionResult.Unreachable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks whether a cluster meets the requirements of a deployment. */
public final class OnboardingPreflight {

  private static final int MIN_MINOR_VERSION = 28;
  private static final int MINOR_VERSION_WITH_POLICIES = 30;
  static final String FENCE_POLICIES = "validatingadmissionpolicies.admissionregistration.k8s.io";
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);
  private static final int MAX_SHOWN = 5;
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,4})\\.(\\d{1,4}).*");
  private static final String DRBD_OPERATOR = "drbd-operator";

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
    DRBD,
    CLOCK,
    NODES,
    SATELLITES,
    POOLS,
    PLACEMENT,
    TIEBREAKER,
    AFFINITY,
    SNAPSHOTS;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Whether a different kubeconfig could fix a failure of this check. */
    public boolean isAboutCredential() {
      return switch (this) {
        case KUBECONFIG, CREDENTIAL, REACHABLE, CLUSTER, RIGHTS -> true;
        case VERSION,
            VIRTUALIZATION,
            STORAGE,
            LINSTOR,
            DEFINITIONS,
            FENCE,
            AGENTS,
            DRBD,
            CLOCK,
            NODES,
            SATELLITES,
            POOLS,
            PLACEMENT,
            TIEBREAKER,
            AFFINITY,
            SNAPSHOTS ->
            false;
      };
    }
  }

  public enum Outcome {
    OK,
    WARNING,
    FAILED,
    UNKNOWN;

    int severity() {
      return switch (this) {
        case OK -> 0;
        case UNKNOWN -> 1;
        case WARNING -> 2;
        case FAILED -> 3;
      };
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The result of a check.
   *
   * @param message what was observed, and what to do unless the outcome is OK
   */
  public record Finding(Check check, Outcome outcome, String message) {

    /** The worst outcome of the parts, with the messages of those that need attention. */
    static Finding merge(Check check, List<Finding> parts) {
      List<Finding> worstFirst =
          parts.stream().sorted(Comparator.comparingInt(part -> -part.outcome.severity())).toList();
      Outcome worst = worstFirst.getFirst().outcome;
      List<String> messages =
          worstFirst.stream()
              .filter(part -> worst == Outcome.OK || part.outcome != Outcome.OK)
              .map(Finding::message)
              .toList();
      return new Finding(check, worst, some(messages, "; "));
    }

    Finding atMostWarning() {
      return outcome == Outcome.FAILED ? new Finding(check, Outcome.WARNING, message) : this;
    }

    static String some(List<String> names) {
      return some(names, ", ");
    }

    private static String some(List<String> items, String separator) {
      String shown = items.stream().limit(MAX_SHOWN).collect(Collectors.joining(separator));
      return items.size() > MAX_SHOWN
          ? shown + " and " + (items.size() - MAX_SHOWN) + " more"
          : shown;
    }
  }

  /**
   * Runs all checks.
   *
   * @param expectedSite id of the cluster in the deployment's zone; null if the zone has none
   */
  public static List<Finding> evaluate(
      InspectionResult inspection,
      @Nullable String expectedSite,
      String storageModel,
      Instant now) {
    return switch (inspection) {
      case Rejected(String why) -> List.of(failed(Check.KUBECONFIG, why));
      case Unreachable(String why) ->
          List.of(ok(Check.KUBECONFIG, "accepted"), failed(Check.REACHABLE, why));
      case Reachable reachable -> evaluate(reachable, expectedSite, storageModel, now);
    };
  }

  /**
   * Whether no check failed. Warnings and unknown results do not prevent a deployment from becoming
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

  private static List<Finding> evaluate(
      Reachable inspection, @Nullable String expectedSite, String storageModel, Instant now) {
    List<Finding> findings = new ArrayList<>();
    findings.add(ok(Check.KUBECONFIG, "accepted"));
    findings.add(ok(Check.REACHABLE, "the API server responds"));
    findings.add(cluster(inspection.siteId(), expectedSite));
    findings.add(version(inspection.version(), inspection.resources().contains(FENCE_POLICIES)));
    boolean operator = storageModel.equals(DRBD_OPERATOR);
    findings.add(
        PermissionCheck.evaluate(
            inspection.denied().stream()
                .filter(right -> !PermissionCheck.isForPreflight(right))
                .filter(right -> operator || !PermissionCheck.isForOperator(right))
                .toList()));
    findings.add(virtualization(inspection.groups()));
    findings.add(storage(inspection, storageModel));
    if (!operator && inspection.provisioners().contains(LinstorClass.PROVISIONER)) {
      findings.add(LinstorChecks.components(inspection.linstor()));
    }
    findings.add(definitions(inspection.resources()));
    findings.add(AgentCheck.of(inspection.agents(), now));
    findings.add(clock(inspection));
    if (!storageModel.equals(DRBD_OPERATOR)) {
      inspection.linstor().snapshots().map(SnapshotSetup::finding).ifPresent(findings::add);
    }
    return List.copyOf(findings);
  }

  private static Finding cluster(String site, @Nullable String expected) {
    return expected == null || expected.startsWith(site)
        ? ok(Check.CLUSTER, "site-" + site)
        : failed(
            Check.CLUSTER,
            "the kubeconfig points to site-"
                + site
                + ", not to the cluster recorded in the ProtectionZone. To replace a lost cluster with a new one, run pgctl deployment replace-site");
  }

  /**
   * @param refuses whether the API server can deny the start of a fenced VM
   */
  private static Finding version(String version, boolean refuses) {
    Matcher matcher = VERSION.matcher(version);
    if (!matcher.matches()) {
      return new Finding(Check.VERSION, Outcome.UNKNOWN, "the cluster does not report its version");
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
          Outcome.FAILED,
          "Kubernetes "
              + shown
              + " does not serve ValidatingAdmissionPolicy, which keeps a disk from being opened at both sites; "
              + FencePolicy.HOW_TO_ENABLE);
    }
    return major > 1 || minor >= MIN_MINOR_VERSION
        ? ok(Check.VERSION, "Kubernetes " + shown)
        : failed(
            Check.VERSION,
            "Kubernetes "
                + shown
                + " is not supported; upgrade to 1."
                + MIN_MINOR_VERSION
                + " or later");
  }

  /**
   * Checks whether the deployment's account may write the fence.
   *
   * @param guards admission policies that restrict the fence in these namespaces to another
   *     ServiceAccount
   */
  public static Finding fence(List<String> guards) {
    return guards.isEmpty()
        ? ok(Check.FENCE, "no conflicting admission policy from another deployment")
        : failed(
            Check.FENCE,
            "VMs cannot be fenced because an admission policy restricts the fence to another deployment's ServiceAccount. If that deployment has been removed, run: kubectl delete"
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

  private static Finding storage(Reachable inspection, String declared) {
    boolean linstor = inspection.provisioners().contains(LinstorClass.PROVISIONER);
    boolean operator = inspection.resources().contains("drbdvolumes." + ApiGroups.DRBD);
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
            + (others.isEmpty() ? "" : "; found: " + String.join(", ", others))
            + (declared.equals(DRBD_OPERATOR)
                ? ". Upgrade the chart drbd-agent with --set crds.drbdOperator=true, which installs the CRD of DRBDVolumes"
                : ""));
  }

  private static Finding definitions(Set<String> resources) {
    List<String> missing =
        List.of("protectiongroups", "failovers").stream()
            .map(plural -> plural + "." + ApiGroups.CANONICAL)
            .filter(name -> !resources.contains(name))
            .toList();
    return missing.isEmpty()
        ? ok(Check.DEFINITIONS, "the CRDs are installed")
        : failed(
            Check.DEFINITIONS,
            "missing CRDs: " + String.join(", ", missing) + "; apply the Site Recovery CRDs");
  }

  private static Finding clock(Reachable inspection) {
    if (inspection.clockAhead().isEmpty()) {
      return new Finding(Check.CLOCK, Outcome.UNKNOWN, "the cluster does not report its time");
    }
    Duration ahead = inspection.clockAhead().get();
    return ahead.abs().compareTo(MAX_CLOCK_SKEW) <= 0
        ? ok(
            Check.CLOCK, "within " + MAX_CLOCK_SKEW.toSeconds() + " s of the control plane's clock")
        : new Finding(
            Check.CLOCK,
            Outcome.WARNING,
            Math.abs(ahead.toSeconds())
                + " s "
                + (ahead.isNegative() ? "behind" : "ahead of")
                + " the control plane's clock, so timestamps in messages will not match; synchronize the clocks");
  }

  static Finding ok(Check check, String message) {
    return new Finding(check, Outcome.OK, message);
  }

  static Finding failed(Check check, String message) {
    return new Finding(check, Outcome.FAILED, message);
  }

  private OnboardingPreflight() {}
}
