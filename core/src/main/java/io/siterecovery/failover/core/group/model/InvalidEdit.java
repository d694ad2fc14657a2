package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.group.model.GroupObservation.Copy;

/**
 * An invalid object of a group that stays protected under its last valid definition. No decision
 * uses its spec, but pgctl and the node agents need its status: it is the only one at its site.
 *
 * @param why the validation errors, each with its field path
 */
public record InvalidEdit(Copy object, String why) {}
