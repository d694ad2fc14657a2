package io.siterecovery.tenants.core;

/** The role of a site in a deployment. */
public enum SiteRole {
  PRIMARY("primary"),
  DR("dr");

  private final String value;

  SiteRole(String value) {
    this.value = value;
  }

  public String value() {
    return value;
  }

  public SiteRole other() {
    return this == PRIMARY ? DR : PRIMARY;
  }

  /** Name of the Secret with the site's kubeconfig. */
  public String kubeconfigSecret() {
    return value + "-kubeconfig";
  }
}
