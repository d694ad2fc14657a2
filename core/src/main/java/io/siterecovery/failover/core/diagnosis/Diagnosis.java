package io.siterecovery.failover.core.diagnosis;

import io.siterecovery.failover.core.diagnosis.WitnessReports.Links;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Freshness;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A verdict on a site, with the statements of its witnesses. Pure.
 *
 * @param confirmed whether the last witness that fell silent has been silent for {@link
 *     #TO_CONFIRM}; before that, the verdict is only suspected
 * @param since when the verdict began, as far as the witnesses know
 * @param toldFrom the verdict is reported from this time on; until then the previous verdict stays.
 *     If the API server of the site answers, reports of node agents at either site may only be
 *     late, so their silence counts only if it lasts
 * @param witnesses the statement of each witness, as text for users; a statement changes only when
 *     the state of the witness changes
 * @param unread why the control plane does not know all objects of the site, although its API
 *     server answers; empty if it does. Until then no VM is started or stopped there
 * @param outage why the site cannot be observed, if the cause is not at the site
 */
public record Diagnosis(
        ClusterId site,
        Verdict verdict,
        boolean confirmed,
        Instant since,
        Instant toldFrom,
        List<String> witnesses,
        String unread,
        Optional<Outage> outage) {
    public static final Duration TO_CONFIRM = Duration.ofSeconds(3);

    public Diagnosis {
        witnesses = List.copyOf(witnesses);
    }

    public Diagnosis(
            ClusterId site,
            Verdict verdict,
            boolean confirmed,
            Instant since,
            Instant toldFrom,
            List<String> witnesses) {
        this(site, verdict, confirmed, since, toldFrom, witnesses, "");
    }

    public Diagnosis(
            ClusterId site,
            Verdict verdict,
            boolean confirmed,
            Instant since,
            Instant toldFrom,
            List<String> witnesses,
            String unread) {
        this(site, verdict, confirmed, since, toldFrom, witnesses, unread, Optional.empty());
    }

    /**
     * @param other reports about the deployment's other site: if neither site answers, the control
     *     plane itself may be cut off
     */
    public static Diagnosis of(WitnessReports signs, WitnessReports other, Instant now) {
        boolean agentsHeard = heard(signs, now);
        Verdict apparent = verdict(signs, agentsHeard, other, heard(other, now));
        Optional<Outage> outage = signs.outage().filter(o -> explains(o, apparent, agentsHeard));
        Instant since = lastToFallSilent(signs, agentsHeard).orElse(signs.api().since());
        return new Diagnosis(
                signs.site(),
                outage.isPresent() ? Verdict.UNKNOWN : apparent,
                !since.plus(TO_CONFIRM).isAfter(now),
                since,
                toldFrom(signs, agentsHeard).orElse(since),
                witnesses(signs, agentsHeard, outage),
                signs.api().unread(),
                outage);
    }

    /**
     * Kafka works while agents are heard, also those of the other site that show a site as down.
     */
    private static boolean explains(Outage outage, Verdict apparent, boolean agentsHeard) {
        return switch (outage) {
            case Outage.Credential _ -> true;
            case Outage.Kafka _ ->
                    !agentsHeard
                            && (apparent == Verdict.AGENTS_DOWN || apparent == Verdict.UNKNOWN);
        };
    }

    private static Optional<Instant> toldFrom(WitnessReports signs, boolean agentsHeard) {
        return Stream.of(
                        agentsHeard ? Optional.<Instant>empty() : signs.agents(),
                        signs.links() instanceof Links.Unknown(var heard)
                                ? heard
                                : Optional.<Instant>empty())
                .flatMap(Optional::stream)
                .filter(_ -> signs.api().answers())
                .max(Instant::compareTo)
                .map(at -> Freshness.PROOF.until(at).plus(TO_CONFIRM));
    }

    /** The next time at which the verdict may change without any new report. */
    public static Optional<Instant> lookAgain(WitnessReports signs, Instant now) {
        return Stream.of(
                        signs.agents().map(Freshness.PROOF::until),
                        lastToFallSilent(signs, heard(signs, now)).map(at -> at.plus(TO_CONFIRM)))
                .flatMap(Optional::stream)
                .filter(at -> at.isAfter(now))
                .min(Instant::compareTo);
    }

    private static boolean heard(WitnessReports signs, Instant now) {
        return signs.agents().filter(at -> Freshness.PROOF.isAlive(at, now)).isPresent();
    }

    private static Verdict verdict(
            WitnessReports signs, boolean agentsHeard, WitnessReports other, boolean otherHeard) {
        if (signs.api().answers()) {
            if (!agentsHeard) {
                return Verdict.AGENTS_DOWN;
            }
            return signs.links() instanceof Links.Cut && other.api().answers()
                    ? Verdict.LINK_DOWN
                    : Verdict.HEALTHY;
        }
        // If neither site answers, the control plane's own network is more likely cut off than both
        // sites are lost at once.
        if (!other.api().answers() && !otherHeard) {
            return Verdict.UNKNOWN;
        }
        return switch (signs.links()) {
            case Links.Connected(boolean primary) when primary -> Verdict.API_ONLY_DOWN;
            case Links.Cut _ when !agentsHeard -> Verdict.SITE_DOWN;
            case Links.Connected _, Links.Cut _, Links.Unknown _ -> Verdict.UNKNOWN;
        };
    }

    private static Optional<Instant> lastToFallSilent(WitnessReports signs, boolean agentsHeard) {
        Optional<Instant> api =
                signs.api().answers() ? Optional.empty() : Optional.of(signs.api().since());
        Optional<Instant> agents = agentsHeard ? Optional.empty() : signs.agents();
        Optional<Instant> links =
                signs.links() instanceof Links.Cut(Instant since)
                        ? Optional.of(since)
                        : Optional.empty();
        return Stream.of(api, agents, links).flatMap(Optional::stream).max(Instant::compareTo);
    }

    /** Times in messages have whole seconds. */
    private static Instant shown(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS);
    }

    private static List<String> witnesses(
            WitnessReports signs, boolean agentsHeard, Optional<Outage> outage) {
        String api =
                signs.api().answers()
                        ? "API answers"
                        : "API silent since " + shown(signs.api().since());
        String agents =
                agentsHeard
                        ? "agents speak" + withoutDrbd(signs)
                        : signs.agents()
                                .map(at -> "agents silent since " + shown(at))
                                .orElse("no report from any node agent");
        return List.of(
                outage.filter(Outage.Credential.class::isInstance)
                        .map(Outage::description)
                        .orElse(api),
                outage.filter(Outage.Kafka.class::isInstance)
                        .map(Outage::description)
                        .orElse(agents),
                switch (signs.links()) {
                    case Links.Connected(boolean primary) ->
                            primary
                                    ? "DRBD is connected to it, and a peer there is Primary"
                                    : "DRBD is connected to it";
                    case Links.Cut _ -> "no DRBD connection to it";
                    case Links.Unknown _ -> "the state of DRBD connections to it is unknown";
                });
    }

    private static String withoutDrbd(WitnessReports signs) {
        return signs.withoutDrbd().isEmpty()
                ? ""
                : ", and DRBD's module is not loaded on "
                        + String.join(", ", signs.withoutDrbd().stream().sorted().toList());
    }

    /** Whether the site is confirmed as lost. */
    public boolean isLost() {
        return confirmed && verdict == Verdict.SITE_DOWN;
    }

    /** For example "cluster1 is SiteDown: API silent since …; agents …; …". */
    public String described() {
        return site
                + " is "
                + verdict.word()
                + (confirmed || verdict == Verdict.HEALTHY ? "" : " (suspected)")
                + ": "
                + String.join("; ", witnesses);
    }
}
