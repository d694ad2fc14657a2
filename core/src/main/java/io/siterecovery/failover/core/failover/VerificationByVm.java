package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects the verification results of VMs that are evaluated one by one. */
final class VerificationByVm {

  private final Set<String> verified = new TreeSet<>();
  private final Map<String, Evidence> others = new TreeMap<>();
  private final Set<String> overridden = new TreeSet<>();
  private Rule weakest = Rule.P;

  void count(String vm, Evidence evidence) {
    if (evidence.holds()) {
      verified.add(vm);
      overridden.addAll(evidence.overridden());
      weakest = weakest.compareTo(evidence.rule()) < 0 ? evidence.rule() : weakest;
    } else {
      others.put(vm, evidence);
    }
  }

  boolean anyVerified() {
    return !verified.isEmpty();
  }

  /** The weakest rule among the verified VMs: the one that relies most on a user's confirmation. */
  Rule rule() {
    return weakest;
  }

  List<String> overridden() {
    return List.copyOf(overridden);
  }

  /** Whether at least one more VM may soon be verified without user action. */
  boolean anyTransient() {
    return others.values().stream()
        .anyMatch(e -> !e.gaps().isEmpty() && e.gaps().stream().allMatch(ProofGap::isTransient));
  }

  /** Commands for VMs that need nothing else. */
  List<DrbdCommand> commands() {
    return others.values().stream()
        .filter(VerificationByVm::onlyNeedsCommands)
        .flatMap(e -> e.commands().stream())
        .distinct()
        .toList();
  }

  List<NotRecovered> unverified(ClusterId target) {
    return left(target, _ -> true);
  }

  /** VMs that need more than a command. */
  List<NotRecovered> lacking(ClusterId target) {
    return left(target, evidence -> !onlyNeedsCommands(evidence));
  }

  private List<NotRecovered> left(ClusterId target, Predicate<Evidence> which) {
    return others.entrySet().stream()
        .filter(e -> which.test(e.getValue()))
        .map(e -> new NotRecovered(e.getKey(), why(e.getValue(), target)))
        .toList();
  }

  private static boolean onlyNeedsCommands(Evidence evidence) {
    return evidence.gaps().isEmpty();
  }

  private static String why(Evidence evidence, ClusterId target) {
    return onlyNeedsCommands(evidence)
        ? VmMessages.needsManualAction(DrbdCommands.manual(evidence.commands()), target)
        : VmMessages.notVerified(ProofGap.issues(evidence.gaps()), target);
  }
}
