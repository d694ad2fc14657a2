package io.siterecovery.failover.core.taint;

/**
 * A taint that DRBD's agents have set on a node.
 *
 * @param key the taint's key without its effect, because all effects of a key are set and removed
 *     together
 */
public record NodeTaint(String node, String key) {

  @Override
  public String toString() {
    return key + " on " + node;
  }
}
