package io.siterecovery.sandbox.lab;

/**
 * What a node keeps while it is off.
 *
 * @param number from 1 to {@link #MAX}
 */
record Node(String name, String site, int number, SiteDisk disk) {

  static final int MAX = 32;

  String address() {
    return "10.9.0." + number;
  }
}
