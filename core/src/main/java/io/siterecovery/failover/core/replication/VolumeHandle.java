package io.siterecovery.failover.core.replication;

/**
 * The LINSTOR volume in the handle of a PersistentVolume: {@code <resource>} or, if a resource has
 * several volumes, {@code <resource>/<number>}.
 */
public record VolumeHandle(String resource, int number) {

  /** A text after the slash that is not a number counts as the first volume. */
  public static VolumeHandle of(String text) {
    String[] parts = text.split("/", 2);
    boolean numbered = parts.length == 2 && parts[1].matches("\\d{1,5}");
    return new VolumeHandle(parts[0], numbered ? Integer.parseInt(parts[1]) : 0);
  }

  /** Whether LINSTOR accepts this name. Handles of other drivers can have any form. */
  public boolean isLinstorName() {
    return resource.matches("[A-Za-z_][\\w-]{1,47}");
  }
}
