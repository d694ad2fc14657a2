package io.siterecovery.failover.view;

/**
 * Totals over the groups that have an active site.
 *
 * @param machines their VMs
 * @param inOperation those with a failover in progress
 * @param atRisk bytes that would be lost if their sites failed now, as far as they were measured
 * @param riskUnknown whether the data at risk of any group has no known upper bound
 */
public record ActiveGroups(
    int groups, int machines, int inOperation, long atRisk, boolean riskUnknown) {

  public static final ActiveGroups NONE = new ActiveGroups(0, 0, 0, 0, false);
}
