package io.siterecovery.platform;

import org.jspecify.annotations.Nullable;

/**
 * Selects objects of a kind.
 *
 * @param metadataOnly whether the API server sends only their metadata
 */
public record Selector(@Nullable String labels, @Nullable String fields, boolean metadataOnly) {

  public static final Selector ALL = new Selector(null, null, false);

  /** All objects, without their content. Used for Secrets, for example. */
  public static final Selector METADATA = new Selector(null, null, true);

  public static Selector labels(String labels) {
    return new Selector(labels, null, false);
  }

  public static Selector named(String name) {
    return new Selector(null, "metadata.name=" + name, false);
  }

  /** A copy that selects only the metadata. */
  public Selector metadata() {
    return new Selector(labels, fields, true);
  }
}
