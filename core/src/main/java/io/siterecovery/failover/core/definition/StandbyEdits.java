package io.siterecovery.failover.core.definition;

/** What this instance has observed of the object at the standby site since the last failover. */
public enum StandbyEdits {
  /** It has not changed since it agreed with its source. */
  NONE,
  /** Any edit was made while its site was the standby. */
  WHILE_STANDBY,
  /** It may have an edit from the time when its site was active. */
  UNKNOWN
}
