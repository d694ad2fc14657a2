package io.siterecovery.model;

/** The names of what a run creates. They follow from its UID, so anyone can derive them. */
public final class RunNames {

  /**
   * @param step the name of a hook, or {@code <namespace>.<name>} of a group
   */
  public static String child(String runUid, String step, int attempt) {
    return "run-%.12s-%s-%d".formatted(runUid.replace("-", ""), step, attempt);
  }

  private RunNames() {}
}
