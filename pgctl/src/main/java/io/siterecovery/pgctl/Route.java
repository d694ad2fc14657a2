package io.siterecovery.pgctl;

import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which groups a command with {@code --all} takes, and where to. Pure. */
sealed interface Route {

    /** Whether any VM of the group may still have to go this way. A dry run decides. */
    boolean takes(Overview overview, Group group);

    /** The {@code targetCluster} to request. */
    String target(Overview overview, Group group);

    /** Whether VMs that leave this site go the right way. */
    boolean leaves(Overview overview, Group group, String site);

    /** Whether a failover to this site goes the right way. */
    boolean reaches(Overview overview, Group group, String site);

    boolean emergency();

    /** The command that takes this route. */
    String command();

    /** The same route with the user's cluster names checked. */
    Route resolved(Overview overview);

    private static boolean isUnfinished(Group group) {
        return !group.notRecovered().isEmpty() || !group.notRunning().isEmpty();
    }

    /**
     * Away from a site that is lost or has to be emptied.
     *
     * @param to null for the other site of each group's deployment
     */
    record From(String site, @Nullable String to, boolean emergency) implements Route {

        @Override
        public boolean takes(Overview overview, Group group) {
            String name = name(overview, group);
            if (overview.zone(group).filter(zone -> !zone.sites().contains(name)).isPresent()) {
                return false;
            }
            if (group.holder() == null) {
                return group.isBetweenSites()
                        || group.running() == 0
                        || group.cluster().equals(site);
            }
            return name.equals(group.holder()) || isUnfinished(group);
        }

        @Override
        public String target(Overview overview, Group group) {
            if (to != null) {
                return to;
            }
            String name = name(overview, group);
            String holder = group.holder();
            if (holder != null && !holder.equals(name)) {
                return holder;
            }
            return overview.primary(group).filter(primary -> !primary.equals(name)).isPresent()
                    ? "primary"
                    : "dr";
        }

        @Override
        public boolean leaves(Overview overview, Group group, String source) {
            return source.equals(name(overview, group));
        }

        @Override
        public boolean reaches(Overview overview, Group group, String target) {
            return !leaves(overview, group, target);
        }

        private String name(Overview overview, Group group) {
            return cluster(overview).map(known -> overview.nameFor(group, known)).orElse(site);
        }

        /** The cluster of pgctl's configuration that is meant. */
        Optional<Site> cluster(Overview overview) {
            return workloads(overview).filter(known -> known.isCalled(site)).findFirst();
        }

        @Override
        public String command() {
            return "pgctl failover --all --from "
                    + site
                    + (to == null ? "" : " --to " + to)
                    + (emergency ? " --emergency" : "");
        }

        @Override
        public Route resolved(Overview overview) {
            Optional<Site> cluster = cluster(overview);
            if (to != null
                    && (to.equals(site) || cluster.filter(c -> c.isCalled(to)).isPresent())) {
                throw new UsageError("--from and --to name the same cluster");
            }
            if (cluster.isPresent()) {
                return new From(cluster.get().name(), to, emergency);
            }
            List<String> known =
                    Stream.of(
                                    workloads(overview).map(Site::name),
                                    overview.zones().stream()
                                            .flatMap(zone -> zone.sites().stream()),
                                    overview.groups().stream()
                                            .flatMap(group -> Stream.ofNullable(group.holder())))
                            .flatMap(names -> names)
                            .distinct()
                            .toList();
            // With one kubeconfig, only the dry runs know the other site of a recovered group.
            boolean dryRunsKnow =
                    workloads(overview).allMatch(one -> one.role() == Site.Role.GIVEN)
                            && overview.groups().stream().anyMatch(Route::isUnfinished);
            if (!known.contains(site) && !dryRunsKnow) {
                throw new Failure(
                        Failure.Kind.NOT_FOUND,
                        "no workload cluster with groups is named \"%s\". Known clusters: %s"
                                .formatted(site, Advice.names(known, name -> name)));
            }
            return this;
        }

        private static Stream<Site> workloads(Overview overview) {
            return overview.replies().stream().map(ClusterReply::site).filter(Site::hasWorkloads);
        }
    }

    /** To the primary site of each group's deployment. */
    record Home() implements Route {

        @Override
        public boolean takes(Overview overview, Group group) {
            if (group.holder() == null) {
                return group.isBetweenSites();
            }
            return overview.primary(group).isEmpty()
                    || overview.isFailedOver(group)
                    || isUnfinished(group);
        }

        @Override
        public String target(Overview overview, Group group) {
            return "primary";
        }

        @Override
        public boolean leaves(Overview overview, Group group, String source) {
            return true;
        }

        @Override
        public boolean reaches(Overview overview, Group group, String target) {
            return overview.primary(group).filter(target::equals).isPresent();
        }

        @Override
        public boolean emergency() {
            return false;
        }

        @Override
        public String command() {
            return "pgctl failback --all";
        }

        @Override
        public Route resolved(Overview overview) {
            return this;
        }
    }
}
