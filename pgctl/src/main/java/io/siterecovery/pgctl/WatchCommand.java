package io.siterecovery.pgctl;

import org.jspecify.annotations.Nullable;

/** {@code pgctl watch}: prints the progress of a failover that was ordered before. */
final class WatchCommand implements CommandSyntax.Command {

    private String failover = "";

    private @Nullable Integer timeout;

    private Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Prints the progress of a failover until it ends.")
                .ignoringConsent()
                .parameter("FAILOVER", "Its name: pgctl list failovers", value -> failover = value)
                .timeout(
                        "Stop waiting after this time. The failover continues.",
                        value -> timeout = value);
        clusters.declare(syntax, "Its namespace.");
    }

    @Override
    public Integer call() {
        FailoverSearch found = FailoverSearch.find(clusters, clusters.namespace(), failover);
        return new Follower(clusters, found.location(), found.wish(), timeout).follow(found.name());
    }
}
