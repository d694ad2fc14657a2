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
  CREATE_FAILOVER("POST", "/failovers"),
  CANCEL("POST", "/failovers/:failover/cancel"),
  DELETE_DRY_RUN("DELETE", "/failovers/:failover"),
  TEST("POST", "/tests"),
  DELETE_TEST("DELETE", "/tests/:test"),
  CORDON("POST", "/cordon"),
  /** A group's complete objects on all clusters. */
  GROUP("GET", "/groups/:namespace/:name"),
  REPLICAS("GET", "/groups/:namespace/:name/replicas"),
  /** The VMs and PVCs of a namespace, and the storage classes. */
  DISKS("GET", "/namespaces/:namespace/disks"),
  AGENTS("GET", "/agents"),
  REPORT("GET", "/runs/:name/report"),
  TEST_REPORT("GET", "/tests/:cluster/:namespace/:name/report"),
  READ("GET", "/objects/:kind/:name"),
  CREATE("POST", "/objects/:kind"),
  EDIT("PUT", "/objects/:kind/:name"),
  PATCH("PATCH", "/objects/:kind/:name"),
  DELETE("DELETE", "/objects/:kind/:name"),
  /** Stores the user's token for a workload cluster in the session. */
  SITE_LOGIN("POST", "/sites/:site/session"),
  /**
   * Gives a node that is not ready the out-of-service taint, with the user's token for its cluster.
   */
  OUT_OF_SERVICE("POST", "/sites/:site/nodes/:node/out-of-service"),
  ROTATE("POST", "/credentials"),
  REPLACE_SITE("POST", "/site-replacement"),
  CHANGE("PATCH", ""),
  REMOVE("DELETE", "");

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
