package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The administrator who is asked which of two different replicas to keep. As the runbook says, it
 * is the one that the VM lost last. A wrong choice shows as lost writes.
 */
final class ManualResyncs {

  private static final Pattern ADVICE =
      Pattern.compile(
          "out of sync from (\\S+) to (\\S+) \\(to clear this, run on \\1, only to keep");

  private final Testbed bed;
  private final List<Fault> faults = new ArrayList<>();
  private final Set<Layout> done = new HashSet<>();

  ManualResyncs(Testbed bed) {
    this.bed = bed;
  }

  void injected(Fault fault) {
    faults.add(fault);
  }

  boolean wasNeeded(Layout layout) {
    return done.contains(layout);
  }

  void followAdvice(Layout layout, Site active, JsonNode group) {
    Matcher advice = ADVICE.matcher(group.path("status").toString());
    // The choice rests on the faults of the sandbox's nodes, and a wrong one destroys data.
    if (bed.isDisposable() && advice.find() && done.add(layout)) {
      List<String> nodes = List.of(advice.group(1), advice.group(2));
      if (faultsSurvived(nodes.getFirst(), active) < faultsSurvived(nodes.getLast(), active)) {
        nodes = nodes.reversed();
      }
      bed.session().log(layout.label() + ": kept the data on " + nodes.getFirst());
      bed.replicas().orElseThrow().resync(layout, nodes.getFirst(), nodes.getLast());
    }
  }

  private long faultsSurvived(String node, Site active) {
    return faults.stream().takeWhile(fault -> !cutsOff(fault, node, active)).count();
  }

  private static boolean cutsOff(Fault fault, String node, Site active) {
    boolean remote = !active.sandboxNodes().contains(node);
    return switch (fault) {
      case Fault.LinkCut _, Fault.Isolation _ -> remote;
      case Fault.NodeCut(var site, var cut) -> remote && (site == active || cut.equals(node));
      case Fault.SitePower(var site) -> site.sandboxNodes().contains(node);
      case Fault.NodePower(_, var off) -> off.equals(node);
      case Fault.AgentStop _ -> false;
    };
  }
}
