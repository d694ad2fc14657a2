package io.siterecovery.pgctl.output;

import org.jspecify.annotations.Nullable;

/**
 * A prompt before a change.
 *
 * @param answer what the user must enter; null if y is enough
 */
public record Question(String text, @Nullable String answer) {

  public static Question yesOrNo(String text) {
    return new Question(text, null);
  }

  /**
   * For a fact that nothing can verify, and that corrupts data if it is wrong. Users answer y by
   * habit, but do not enter a name by habit.
   *
   * @param fact such as "it is off"
   */
  public static Question vouching(String action, String name, String fact) {
    return new Question("%s Enter %s to confirm that %s".formatted(action, name, fact), name);
  }
}
