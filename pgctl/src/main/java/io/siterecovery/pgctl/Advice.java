package io.siterecovery.pgctl;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A finding of {@code pgctl status}, and the command that resolves it.
 *
 * @param reason a machine-readable identifier that {@code pgctl explain} can look up
 * @param next empty if no command would help. A command that would be refused is never suggested
 */
record Advice(Severity severity, String reason, String message, Optional<NextStep> next) {

    /** Maximum number of names in a list, and of findings per reason. The rest are only counted. */
    static final int MAX_NAMED = 5;

    enum Severity {
        /** VMs are down or could not be recovered. {@code status --exit-code} fails. */
        ERROR,
        WARNING,
        INFO,
        OK
    }

    /**
     * @param command a complete command line without placeholders, starting with {@code pgctl}. It
     *     must accept {@code --yes --accept-loss}, which scripts append
     * @param confirms the command asks the user to confirm that a site is off
     */
    record NextStep(String label, String command, boolean confirms) {

        /** Nobody can ask a script, so it gets the flag that gives the confirmation. */
        String forScripts() {
            return confirms ? command + " --force" : command;
        }
    }

    /** The findings of a user who cannot read plans and runs. */
    static List<Advice> of(Overview overview) {
        return of(overview, new SiteCatalog(overview));
    }

    /** All findings, the most urgent kind first. */
    static List<Advice> of(Overview overview, SiteCatalog catalog) {
        List<Advisor> advisors =
                List.of(
                        new SiteAdvice(catalog),
                        new OutageAdvice(),
                        new OpenRunAdvice(catalog),
                        new RunningFailoverAdvice(),
                        new GroupAdvice(),
                        new ReplacementAdvice(),
                        new FailbackAdvice(catalog),
                        new ProtectionAdvice());
        List<Advice> all = new ArrayList<>();
        advisors.forEach(advisor -> all.addAll(advisor.advise(overview)));
        if (overview.groups().isEmpty() && overview.allReachable()) {
            all.add(info("NoGroups", "There are no protection groups yet."));
        } else if (all.isEmpty()) {
            all.add(
                    new Advice(
                            Severity.OK,
                            "Ready",
                            "All groups are ready for failover.",
                            Optional.empty()));
        }
        all.addAll(SiteAdvice.warnings(overview));
        return all;
    }

    static Advice error(String reason, String message) {
        return new Advice(Severity.ERROR, reason, message, Optional.empty());
    }

    static Advice warning(String reason, String message) {
        return new Advice(Severity.WARNING, reason, message, Optional.empty());
    }

    static Advice info(String reason, String message) {
        return new Advice(Severity.INFO, reason, message, Optional.empty());
    }

    Advice then(String label, String command) {
        return then(new NextStep(label, command, false));
    }

    Advice then(NextStep step) {
        return new Advice(severity, reason, message, Optional.of(step));
    }

    /** Points to the runbook, for a finding that no single command resolves. */
    Advice explained() {
        return then("What to do", "pgctl explain " + reason);
    }

    /** Limits the findings per reason, so that hundreds of groups cannot hide other findings. */
    static List<Advice> bounded(List<Advice> ofGroups) {
        List<Advice> kept = new ArrayList<>();
        for (String reason : ofGroups.stream().map(Advice::reason).distinct().toList()) {
            List<Advice> same =
                    ofGroups.stream().filter(one -> one.reason().equals(reason)).toList();
            same.stream().limit(MAX_NAMED).forEach(kept::add);
            if (same.size() > MAX_NAMED) {
                String more = StatusCommand.count(same.size() - MAX_NAMED, "more group");
                kept.add(
                        new Advice(
                                same.getLast().severity(),
                                reason,
                                more + ": " + reason,
                                Optional.empty()));
            }
        }
        return kept;
    }

    /** For example "a, b, c, d, e and 2 more". */
    static <T> String names(List<T> all, Function<T, String> name) {
        return all.stream().limit(MAX_NAMED).map(name).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
    }
}
