package io.siterecovery.model;

import java.util.Optional;

/**
 * A fencing token as the annotation {@link ApiGroups#CLAIM} stores it: {@code
 * <deployment>/<namespace>.<group>/<epoch>/<term>}. The control plane and pgctl both write it, so
 * they share its format.
 *
 * @param group {@code <namespace>.<group>}, which is also the name of the GroupOwnership
 */
public record FencingAnnotation(String deployment, String group, long epoch, long term) {

  /** Parses an annotation; empty if the text is not a fencing token. */
  public static Optional<FencingAnnotation> parse(String text) {
    // A decision reads each token several times, and String.split would take most of that time.
    int group = text.indexOf('/') + 1;
    int epoch = text.indexOf('/', group) + 1;
    int term = text.lastIndexOf('/') + 1;
    if (epoch == 0 || term <= epoch) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new FencingAnnotation(
              text.substring(0, group - 1),
              text.substring(group, epoch - 1),
              Long.parseLong(text, epoch, term - 1, 10),
              Long.parseLong(text, term, text.length(), 10)));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return deployment + "/" + group + "/" + epoch + "/" + term;
  }
}
