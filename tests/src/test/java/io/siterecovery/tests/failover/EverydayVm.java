package io.siterecovery.tests.failover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** What the owner of a VM knows about it. Site Recovery's status has no part in this. */
final class EverydayVm {

  final String namespace;
  final String name;

  /** The cluster on which it must run. */
  String site;

  /** Empty while it is not protected. */
  String group = "";

  /** The volumes in its spec, other than {@code root}. */
  final List<String> addedDisks = new ArrayList<>();

  /** For each disk, the DRBD resources that it has had, whose snapshots are therefore its own. */
  final Map<String, Set<String>> resources = new TreeMap<>();

  /** The option that the last restore printed for going back, or empty. */
  String wayBack = "";

  /** How often its guest had written at each of these times. */
  final NavigableMap<Instant, Long> writes = new TreeMap<>();

  /** How many of its starts without its latest writes were intended. */
  int intendedLosses;

  EverydayVm(String namespace, String name, String site) {
    this.namespace = namespace;
    this.name = name;
    this.site = site;
  }

  boolean isProtected() {
    return !group.isEmpty();
  }

  String standby() {
    return site.equals("cluster1") ? "cluster2" : "cluster1";
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
