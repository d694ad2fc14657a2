package io.siterecovery.pgctl.status;

import io.siterecovery.model.Finding;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The findings that {@code pgctl status} prints under one headline. Deployments share sites and
 * nodes, so each reports the same fault for its own VMs.
 *
 * @param findings the most severe first
 */
record Cause(List<StatusAdvice> findings) {

  private static final Set<String> SHARED = Set.of("Site", "Node");
  private static final Pattern COUNT = Pattern.compile("\\d (VM|group)");

  static List<Cause> of(List<StatusAdvice> all) {
    Map<Object, List<StatusAdvice>> byCause = new LinkedHashMap<>();
    all.forEach(
        one -> byCause.computeIfAbsent(key(one.finding()), _ -> new ArrayList<>()).add(one));
    return byCause.values().stream().map(Cause::new).toList();
  }

  /** A node that has only replicas in one deployment may have VMs in another. */
  private static Object key(Finding finding) {
    Finding.Subject about = finding.about();
    if (about == null || !SHARED.contains(about.kind())) {
      return List.of(finding.key(), finding.message());
    }
    return finding.reason().equals("ReplicaNodeLost") ? "HostLost/" + about.id() : finding.key();
  }

  /** Each deployment counts its own VMs, so equal counts on one line would read as the total. */
  private static Object lineOf(StatusAdvice advice) {
    String message = advice.finding().message();
    return COUNT.matcher(message).find() ? List.of(message, advice.deployment()) : message;
  }

  Finding worst() {
    return findings.getFirst().finding();
  }

  /** Each command once. Those of milder findings can wait until the worst is resolved. */
  List<StatusAdvice.NextStep> nextSteps() {
    return asSevere().flatMap(one -> one.next().stream()).toList();
  }

  private Stream<StatusAdvice> asSevere() {
    return findings.stream().filter(one -> one.finding().severity().equals(worst().severity()));
  }

  /**
   * The headline, then the details.
   *
   * @param namesDeployments whether the user sees more than one
   */
  List<String> lines(boolean namesDeployments) {
    Map<Object, List<StatusAdvice>> byLine = new LinkedHashMap<>();
    findings.forEach(one -> byLine.computeIfAbsent(lineOf(one), _ -> new ArrayList<>()).add(one));
    List<String> lines = new ArrayList<>();
    List<StatusAdvice> outages = findings.stream().filter(StatusAdvice::isOutage).toList();
    if (outages.size() > 1 && worst().about() != null) {
      lines.add(
          "%s is down, with %s in %s"
              .formatted(
                  worst().about().name(),
                  UserText.count(
                      outages.stream().mapToInt(one -> one.finding().count()).sum(), "VM"),
                  UserText.count(
                      outages.stream().map(StatusAdvice::deployment).distinct().count(),
                      "deployment")));
    }
    for (List<StatusAdvice> same : byLine.values()) {
      List<String> deployments = same.stream().flatMap(one -> one.deployment().stream()).toList();
      lines.add(
          (namesDeployments && !deployments.isEmpty()
                  ? "[" + UserText.names(deployments, name -> name) + "] "
                  : "")
              + same.getFirst().finding().message());
    }
    asSevere().flatMap(one -> one.lines().stream().skip(1)).distinct().forEach(lines::add);
    return lines;
  }
}
