package io.siterecovery.failover.core.ownership;

import org.jspecify.annotations.Nullable;

/** A workload cluster, by its name in the deployment. */
public record ClusterId(String name) {

  // The generated methods call method handles, which are slow with the first compiler.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterId that && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
