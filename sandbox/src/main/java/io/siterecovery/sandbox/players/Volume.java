package io.siterecovery.sandbox.players;

/**
 * One device of a resource, the same on all its nodes.
 *
 * @param number within the resource: what follows the slash in a LINSTOR volume handle
 */
record Volume(int number, int minor, long sizeKib) {

  String keys(String resource) {
    return "name:%s volume:%d minor:%d".formatted(resource, number, minor);
  }

  /** Of a helper that a connection calls for this volume. */
  String suffix() {
    return " volume:%d minor:%d".formatted(number, minor);
  }
}
