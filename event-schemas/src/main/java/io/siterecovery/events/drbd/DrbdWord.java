package io.siterecovery.events.drbd;

/** A value of a list that later releases may extend, such as a state name of DRBD. */
public interface DrbdWord {
  String word();
}
