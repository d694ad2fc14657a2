package io.siterecovery.model;

/** A resource that does not fit its schema. The message begins with the path of the fault. */
public final class MalformedResource extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final String path;

  public MalformedResource(String path, String fault) {
    super(UserText.line(path + ": " + fault));
    this.path = path;
  }

  /** A path like {@code spec.virtualMachines[0].name}. */
  public String path() {
    return path;
  }
}
