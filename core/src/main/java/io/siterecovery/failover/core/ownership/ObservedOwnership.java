package io.siterecovery.failover.core.ownership;

/**
 * An ownership as it was read. A later write succeeds only if the uid and the resourceVersion are
 * still the same.
 */
public record ObservedOwnership(String uid, String resourceVersion, Ownership ownership) {}
