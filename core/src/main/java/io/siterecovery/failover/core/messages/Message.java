package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.EmergencyCause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.OutageCause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.refusal.ReprotectCause;
import io.siterecovery.failover.core.refusal.RequestCause;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of a refusal, in the order in which users need it. They may stop reading after any line.
 *
 * @param reason the condition reason
 * @param summary what happened and why
 * @param next what to do, ending with the command if there is one; may be empty
 * @param details the first few observations behind it, and a count of the rest
 */
public record Message(String reason, String summary, String next, List<String> details) {

  static final String NEXT = "\nNext: ";

  /** A Failover runs once, so every retry needs a new object. */
  static final String RETRY = "create a new Failover";

  private static final int MAX_DETAILS = 5;
  private static final int MAX_DETAIL_LENGTH = 300;

  public Message {
    details = bounded(details);
  }

  public static Message of(Cause cause) {
    return switch (cause) {
      case RequestCause c -> RequestMessages.of(c);
      case ReadinessCause c -> ReadinessMessages.of(c);
      case EmergencyCause c -> EmergencyMessages.of(c);
      case ReprotectCause c -> ReprotectMessages.of(c);
      case FailureCause c -> FailureMessages.of(c);
      case OutageCause c -> OutageMessages.of(c);
      case Cause.Several(var causes) -> combined(merged(causes));
      case Cause.Text(var reason, var summary, var next, var details) ->
          new Message(reason, summary, next, details);
    };
  }

  static Message of(Reason reason, String summary, Object... args) {
    return new Message(reason.value(), format(summary, args), "", List.of());
  }

  /** Adds a next step. */
  Message next(String step, Object... args) {
    return new Message(
        reason, summary, (next.isEmpty() ? "" : next + NEXT) + format(step, args), details);
  }

  /** Only a template can start a line, so that no value can pass for a next step. */
  private static String format(String template, Object[] args) {
    return template.formatted(
        Stream.of(args)
            .map(arg -> arg instanceof Number ? arg : UserText.line(String.valueOf(arg)))
            .toArray());
  }

  Message details(List<String> observations) {
    return new Message(reason, summary, next, observations);
  }

  public String text() {
    return summary + (next.isEmpty() ? "" : NEXT + next) + detailsLine();
  }

  /** The text while the problem may still clear automatically, so there is no next step yet. */
  public String textWhileWaiting() {
    return summary + detailsLine();
  }

  /** The first few items in one line, and a count of the rest. */
  public static String list(List<String> items) {
    return String.join("; ", bounded(items));
  }

  private String detailsLine() {
    return details.isEmpty() ? "" : "\nSeen: " + list(details);
  }

  /** Messages that differ only in their details become one. */
  private static List<Message> merged(List<Cause> causes) {
    Map<Message, List<String>> details = new LinkedHashMap<>();
    for (Cause cause : causes) {
      Message message = of(cause);
      details
          .computeIfAbsent(message.details(List.of()), _ -> new ArrayList<>())
          .addAll(message.details);
    }
    return details.entrySet().stream()
        .map(e -> e.getKey().details(e.getValue().stream().distinct().toList()))
        .toList();
  }

  private static Message combined(List<Message> messages) {
    return new Message(
        messages.getFirst().reason,
        messages.stream().map(Message::summary).collect(Collectors.joining("; ")),
        messages.stream()
            .map(Message::next)
            .filter(step -> !step.isEmpty())
            .distinct()
            .collect(Collectors.joining(NEXT)),
        messages.stream().flatMap(m -> m.details.stream()).toList());
  }

  /** Idempotent, so that a list read back from a status stays the same. */
  private static List<String> bounded(List<String> items) {
    if (items.size() <= MAX_DETAILS + 1) {
      return items.stream().map(Message::truncated).toList();
    }
    return Stream.concat(
            items.stream().limit(MAX_DETAILS).map(Message::truncated),
            Stream.of("and " + (items.size() - MAX_DETAILS) + " more"))
        .toList();
  }

  private static String truncated(String item) {
    return UserText.shortened(UserText.line(item), MAX_DETAIL_LENGTH);
  }
}
