package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds VMs that would wait at the other site, because their required affinity puts them beside
 * pods that do not run there. Pods are not watched, so the API servers are asked from time to time.
 * Pods of other namespaces are not searched, because the result would reveal their labels.
 */
final class Companions {

    static final Duration VALID = Duration.ofSeconds(60);

    /**
     * @param pods namespace and selector of the pods beside which the VM has to run
     */
    private record Rule(String vm, String pods) {

        String namespace() {
            return pods.split(" ", 2)[0];
        }

        String selector() {
            return pods.split(" ", 2)[1];
        }
    }

    private record Answer(Way way, List<Rule> rules, Instant until, List<String> waiting) {}

    private final Ports ports;
    private final Map<GroupId, Answer> answers = new HashMap<>();

    Companions(Ports ports) {
        this.ports = ports;
    }

    /** The VMs that would wait, each with the pods that the other site lacks. */
    List<String> waiting(GroupId group, GroupObservation seen, Way way) {
        List<Member> members =
                seen.site(way.from()).map(GroupObservation.Site::members).orElse(List.of());
        List<Rule> rules =
                members.stream()
                        .flatMap(member -> rules(member).stream())
                        .filter(rule -> rule.namespace().equals(group.namespace()))
                        .toList();
        if (rules.isEmpty()) {
            answers.remove(group);
            return List.of();
        }
        Answer last = answers.get(group);
        if (last != null
                && last.way().equals(way)
                && last.rules().equals(rules)
                && last.until().isAfter(seen.now())) {
            return last.waiting();
        }
        Set<String> names = members.stream().map(Member::name).collect(Collectors.toSet());
        List<String> waiting =
                rules.stream()
                        .filter(rule -> await(isUnmet(rule, names, way)))
                        .map(
                                rule ->
                                        "VM %s would wait on %s for a pod with %s in %s (required podAffinity)"
                                                .formatted(
                                                        rule.vm(),
                                                        way.to(),
                                                        rule.selector(),
                                                        rule.namespace()))
                        .toList();
        answers.put(group, new Answer(way, rules, seen.now().plus(VALID), waiting));
        return waiting;
    }

    /** When the answer is outdated; empty if no VM of the group has such a rule. */
    Optional<Instant> lookAgain(GroupId group) {
        return Optional.ofNullable(answers.get(group)).map(Answer::until);
    }

    void forget(GroupId group) {
        answers.remove(group);
    }

    /** A site that does not answer proves nothing. */
    private Future<Boolean> isUnmet(Rule rule, Set<String> members, Way way) {

        return has(way.to(), rule, _ -> true)
                .compose(
                        there ->
                                there
                                        ? Future.succeededFuture(there)
                                        : has(
                                                way.from(),
                                                rule,
                                                pod -> members.contains(RunningVms.vmOf(pod))))
                .map(met -> !met)
                .otherwise(false);
    }

    private Future<Boolean> has(ClusterId site, Rule rule, Predicate<JsonNode> which) {
        return ports.cluster(site.name())
                .find(
                        ResourceKind.POD,
                        rule.namespace(),
                        rule.selector(),
                        which.and(pod -> !RunningVms.isFinal(pod)))
                .map(found -> !found.isEmpty());
    }

    private static List<Rule> rules(Member member) {
        return member
                .vm()
                .map(VirtualMachineFact::definition)
                .map(VirtualMachineDefinition::host)
                .map(HostNeeds::beside)
                .orElse(List.of())
                .stream()
                .map(pods -> new Rule(member.name(), pods))
                .toList();
    }
}
