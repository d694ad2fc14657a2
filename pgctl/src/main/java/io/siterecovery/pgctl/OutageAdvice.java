package io.siterecovery.pgctl;

import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ZoneConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports outages that block failovers: Kafka, a rejected credential, or a lost quorum cluster. */
final class OutageAdvice implements Advisor {
    @Override
    public List<Advice> advise(Overview overview) {
        List<Advice> all = new ArrayList<>();
        overview.zones().stream()
                .flatMap(zone -> kafka(zone).stream())
                .findFirst()
                .ifPresent(all::add);
        for (Zone zone : overview.zones()) {
            credential(zone, Site.Role.PRIMARY).ifPresent(all::add);
            credential(zone, Site.Role.DR).ifPresent(all::add);
        }
        forceStart(overview).ifPresent(all::add);
        frozen(overview).ifPresent(all::add);
        return all;
    }

    /** Whether a site's status is only a symptom of an outage that this advisor reports. */
    static boolean explains(Overview overview, SiteStatus status) {
        return status.verdict().equals("Unknown")
                && overview.zones().stream()
                        .anyMatch(
                                zone ->
                                        kafka(zone).isPresent()
                                                || Stream.of(Site.Role.PRIMARY, Site.Role.DR)
                                                        .anyMatch(
                                                                role ->
                                                                        zone.site(role)
                                                                                        .filter(
                                                                                                status
                                                                                                                .name()
                                                                                                        ::equals)
                                                                                        .isPresent()
                                                                                && credential(
                                                                                                zone,
                                                                                                role)
                                                                                        .isPresent()));
    }

    static Optional<Advice> kafka(Zone zone) {
        return failing(zone, ZoneConditions.KAFKA)
                .map(
                        what ->
                                Advice.error(
                                                "KafkaUnavailable",
                                                what
                                                        + ". Failovers cannot start until Kafka is restored.")
                                        .then("What to do", "pgctl explain kafka"));
    }

    static Optional<Advice> credential(Zone zone, Site.Role role) {
        return failing(
                        zone,
                        role == Site.Role.PRIMARY
                                ? ZoneConditions.PRIMARY_CREDENTIAL
                                : ZoneConditions.DR_CREDENTIAL)
                .map(
                        what ->
                                Advice.error(
                                                "CredentialRejected",
                                                "deployment " + zone.deployment() + ": " + what)
                                        .then(
                                                "Replace the credential",
                                                "pgctl deployment replace-credential "
                                                        + zone.deployment()
                                                        + " --site "
                                                        + role.value()));
    }

    /** The first line of a condition that is False. */
    private static Optional<String> failing(Zone zone, String type) {
        return zone.resource()
                .at("/status/conditions")
                .valueStream()
                .filter(
                        one ->
                                one.path("type").asText().equals(type)
                                        && one.path("status").asText().equals("False"))
                .flatMap(one -> one.path("message").asText().lines().limit(1))
                .findFirst();
    }

    private static Optional<Advice> forceStart(Overview overview) {
        Optional<Site> lost =
                overview.lostSite()
                        .filter(
                                site ->
                                        !overview.canFailOver()
                                                && !overview.survivors(site).isEmpty());
        long down =
                lost.stream()
                        .flatMap(
                                site ->
                                        overview.groups().stream()
                                                .flatMap(group -> startable(overview, site, group)))
                        .count();
        if (down == 0) {
            return Optional.empty();
        }
        String site = lost.orElseThrow().name();
        return Optional.of(
                Advice.error(
                                "QuorumClusterLost",
                                "%s and the quorum cluster are both unreachable. %s can be started without the control plane."
                                        .formatted(site, StatusCommand.count((int) down, "VM")))
                        .then(
                                "If neither will recover in time, make sure that "
                                        + site
                                        + " is off, then run",
                                "pgctl force-start --from " + site));
    }

    private static Stream<Group.Vm> startable(Overview overview, Site lost, Group group) {
        if (FrozenGroups.isFrozen(group)) {
            return group.notRunning().stream();
        }
        boolean stranded =
                group.isBetweenSites()
                        || overview.activeSite(group).filter(lost::equals).isPresent();
        return stranded && !group.is(ForceStartPlan.STOPPED)
                ? group.members().stream().filter(group::canStartHere)
                : Stream.empty();
    }

    private static Optional<Advice> frozen(Overview overview) {
        List<Group> frozen = overview.groups().stream().filter(FrozenGroups::isFrozen).toList();
        if (frozen.isEmpty()) {
            return Optional.empty();
        }
        String what =
                "Frozen: %s. The control plane does not manage these groups because their VMs have a newer fencing token than the quorum cluster."
                        .formatted(Advice.names(frozen, Group::id));
        return Optional.of(
                overview.canFailOver()
                        ? Advice.error(FrozenGroups.FROZEN, what)
                                .then("Return them to the control plane", "pgctl unfreeze")
                        : Advice.error(
                                FrozenGroups.FROZEN,
                                what
                                        + "\nKeep the other site powered off. When the quorum cluster is back, run pgctl unfreeze."));
    }
}
