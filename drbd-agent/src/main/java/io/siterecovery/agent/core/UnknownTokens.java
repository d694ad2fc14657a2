package io.siterecovery.agent.core;

import io.siterecovery.agent.core.EventLine.Helper;
import io.siterecovery.agent.core.EventLine.ObjectLine;
import io.siterecovery.agent.core.Value.Unknown;
import io.siterecovery.events.drbd.Word;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Unknown keys and values in DRBD's output, for display. */
public final class UnknownTokens {

  private static final int MAX_VALUES = 100;
  private static final int MAX_LENGTH = 100;

  private final Set<String> keys = new TreeSet<>();
  private final Set<String> words = new TreeSet<>();

  void track(ObjectLine line) {
    if (!line.attributes().hasUnknown()) {
      return;
    }
    String object = line.id().kind().word() + ".";
    line.attributes().unknown().keySet().forEach(key -> addBounded(keys, object + key));
    line.attributes()
        .values()
        .forEach((key, value) -> {
          if (value instanceof Unknown(String raw)) {
            addBounded(words, object + key.word() + ":" + raw);
          }
        });
  }

  void track(Helper line) {
    if (line.handler() instanceof Word.Unknown<Handler>(String raw)) {
      addBounded(words, "helper.helper:" + raw);
    }
  }

  void add(UnknownTokens others) {
    others.keys.forEach(key -> addBounded(keys, key));
    others.words.forEach(word -> addBounded(words, word));
  }

  /** The unknown keys as {@code <object>.<key>}. */
  public List<String> keys() {
    return List.copyOf(keys);
  }

  /** The unknown values as {@code <object>.<key>:<value>}. */
  public List<String> words() {
    return List.copyOf(words);
  }

  private static void addBounded(Set<String> kept, String text) {
    if (kept.size() < MAX_VALUES) {
      kept.add(text.substring(0, Math.min(text.length(), MAX_LENGTH)));
    }
  }
}
