package io.siterecovery.tests.scenarios;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A workload cluster. */
enum Site {
    PRIMARY("cluster1"),
    DR("cluster2");

    private final String cluster;

    Site(String cluster) {
        this.cluster = cluster;
    }

    static Optional<Site> of(String cluster) {
        return Stream.of(values()).filter(site -> site.cluster.equals(cluster)).findFirst();
    }

    String cluster() {
        return cluster;
    }

    List<String> nodes() {
        return List.of(cluster + "-node1", cluster + "-node2", cluster + "-node3");
    }

    Site other() {
        return this == PRIMARY ? DR : PRIMARY;
    }
}
