package io.siterecovery.failover.view;

/**
 * Groups that are held by a site.
 *
 * @param machines their VMs
 * @param inOperation those that an operation is moving
 * @param atRisk bytes that would be lost if their sites failed now, as far as they were measured
 * @param riskUnknown whether the data at risk of any group has no known upper bound
 */
public record HeldGroups(
        int groups, int machines, int inOperation, long atRisk, boolean riskUnknown) {

    public static final HeldGroups NONE = new HeldGroups(0, 0, 0, 0, false);
}
