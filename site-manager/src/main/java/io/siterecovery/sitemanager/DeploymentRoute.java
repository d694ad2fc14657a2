package io.siterecovery.sitemanager;

/**
 * Every route that concerns a deployment. The authorization test iterates over these, so it covers
 * each new route.
 */
public enum DeploymentRoute {
    /** The deployment, and the actions that this user is allowed to perform. */
    SHOW("GET", ""),
    /** The state and its changes, with the history of the data at risk. */
    FOLLOW("GET", "/feed"),
    /** The preflight checks of both clusters, including the age of their credentials. */
    CHECK("GET", "/preflight"),
    ORDER("POST", "/failovers"),
    /** Fails over many groups with one RecoveryRun. */
    RUN("POST", "/runs"),
    CANCEL("POST", "/failovers/:failover/cancel"),
    /** Removes a dry run. */
    FORGET("DELETE", "/failovers/:failover"),
    TEST("POST", "/tests"),
    /** Cleans up a test failover. */
    CLEAR("DELETE", "/tests/:test"),
    CORDON("POST", "/cordon");

    static final String DEPLOYMENT = "/api/deployments/:deployment";

    private final String method;
    private final String path;

    DeploymentRoute(String method, String path) {
        this.method = method;
        this.path = path;
    }

    public String method() {
        return method;
    }

    /** The path below that of the deployment. Parameters begin with a colon. */
    public String path() {
        return path;
    }

    /** Whether the request changes nothing, so that every viewer of the deployment may send it. */
    public boolean isReading() {
        return method.equals("GET");
    }
}
