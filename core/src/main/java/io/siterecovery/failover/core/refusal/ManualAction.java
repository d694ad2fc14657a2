package io.siterecovery.failover.core.refusal;

import java.util.List;

/**
 * DRBD commands that an administrator has to run.
 *
 * @param commands each with its node, as in {@code on n1: drbdadm secondary r}
 * @param why why no node agent runs them
 */
public record ManualAction(List<String> commands, String why) {}
