package io.siterecovery.failover.core.layout;

/**
 * A change to a disk's replicas or settings that lets it survive more.
 *
 * @param what an imperative that is the same for all disks with this cause
 * @param command the shell command for this disk
 */
public record Fix(String what, String command) {}
