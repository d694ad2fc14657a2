package io.siterecovery.tenants.core;

/** The role of a site in a deployment. */
public enum Role {
    PRIMARY("primary"),
    DR("dr");

    private final String value;

    Role(String value) {
        this.value = value;
    }

    public String value() {
        return value;
    }

    public Role other() {
        return this == PRIMARY ? DR : PRIMARY;
    }

    /** Name of the Secret with the site's kubeconfig. */
    public String kubeconfigSecret() {
        return value + "-kubeconfig";
    }
}
