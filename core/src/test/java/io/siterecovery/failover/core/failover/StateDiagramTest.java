package io.siterecovery.failover.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Transitions.Transition;
import io.siterecovery.failover.core.refusal.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/**
 * Checks that the diagram in {@code docs/reference/failover-steps.md} has exactly the transitions
 * of the code. With {@code -Ddiagram.write=true}, it writes the diagram.
 *
 * <p>A transition that no input triggers would be missing from both sides of that comparison. So
 * the inputs are checked too: all vary, they produce every reason, and no transition is so rare
 * that another like it could be missed.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("critical")
class StateDiagramTest {

  private static final Path PAGE = Path.of("..", "docs", "reference", "failover-steps.md");
  private static final Path REASONS = Path.of("..", "docs", "status.md");
  private static final String BEGIN = "<!-- states, drawn from the code -->\n";
  private static final String END = "<!-- end of states -->\n";

  private static final int MIN_TIMES_FOUND = 5;

  private static final List<String> CONSTANT_INPUTS =
      List.of(
          // The other side of each comparison varies: deadlines, locks, owners and history.
          "AcceptedFailover.limits",
          "AcceptedFailover.target",
          "AcceptedFailover.uid",
          "FailoverRequest.origin",
          "FailoverRequest.originName",
          "FailoverRequest.uid",
          "FailoverTimeouts.data",
          "FailoverTimeouts.failover",
          "FailoverTimeouts.operator",
          "FailoverTimeouts.start",
          "FailoverTimeouts.taints",
          "Observation.instanceId",
          "Observation.now",
          "Observed.limits",
          "Observed.now",
          // Names and texts, which end up in messages and records.
          "AcceptedFailover.group",
          "AcceptedFailover.name",
          "AcceptedFailover.origin",
          "AcceptedFailover.originName",
          "Ambiguous.candidates",
          "FailoverRequest.name",
          "FailoverSpec.protectionGroup",
          "FailoverSpec.reason",
          "FailoverSpec.targetCluster",
          "Invalid.object",
          "Invalid.why",
          "Known.group",
          "NotRecovered.vm",
          "NotRecovered.why",
          "NotRestored.why",
          "Unknown.similar");

  /** RequestPolicy refuses such a request before it has a state. */
  private static final List<Reason> REFUSED_BEFORE_PENDING =
      List.of(Reason.ALREADY_EXISTS, Reason.NAME_TOO_LONG, Reason.OTHER_NAMESPACE);

  private final Transitions transitions = Transitions.explored();

  @Test
  void the_diagram_has_the_transitions_of_the_code() throws IOException {
    if (Boolean.getBoolean("diagram.write")) {
      String page = Files.readString(PAGE);
      Files.writeString(PAGE, page.replace(BEGIN + diagramIn(page), BEGIN + diagram()));
    }
    assertThat(diagramIn(Files.readString(PAGE)))
        .as("the diagram in %s; regenerate it with -Ddiagram.write=true", PAGE)
        .isEqualTo(diagram());
  }

  @Test
  void every_input_varies() {
    assertThat(transitions.coverage().constantFields())
        .as("inputs with only one value; vary them in the Possible* classes")
        .containsExactlyInAnyOrderElementsOf(CONSTANT_INPUTS);
    assertThat(transitions.coverage().missingCases()).as("cases that no input has").isEmpty();
  }

  @Test
  void every_reason_labels_a_transition() {
    Set<String> reasons = reasons();
    assertThat(Stream.of(Reason.values()).filter(reason -> !reasons.contains(reason.value())))
        .as("reasons that no input leads to; add one in the Possible* classes")
        .containsExactlyInAnyOrderElementsOf(REFUSED_BEFORE_PENDING);
  }

  @Test
  void no_transition_is_found_only_by_luck() {
    assertThat(transitions.foundLessOftenThan(MIN_TIMES_FOUND))
        .as("rare transitions; make their inputs more likely, or draw more inputs")
        .isEmpty();
  }

  @Test
  void the_status_page_explains_every_reason_in_the_diagram() throws IOException {
    String page = Files.readString(REASONS);
    assertThat(reasons())
        .filteredOn(reason -> !page.contains("`" + reason + "`"))
        .as("missing in %s", REASONS)
        .isEmpty();
  }

  /** The labels, without the outcomes of a rollback, which are phrases. */
  private Set<String> reasons() {
    return transitions.all().stream()
        .map(Transition::label)
        .filter(label -> label.matches("\\w+"))
        .collect(Collectors.toSet());
  }

  private static String diagramIn(String page) {
    return page.substring(page.indexOf(BEGIN) + BEGIN.length(), page.indexOf(END));
  }

  private String diagram() {
    List<Class<?>> states = new ArrayList<>(List.of(Pending.class));
    states.addAll(List.of(Active.class.getPermittedSubclasses()));
    states.addAll(List.of(Finished.class.getPermittedSubclasses()));
    StringBuilder diagram = new StringBuilder("```mermaid\nstateDiagram-v2\n");
    diagram.append("    [*] --> Pending\n");
    for (Class<?> from : states) {
      states.forEach(to -> diagram.append(edge(from, to)));
      if (Finished.class.isAssignableFrom(from)) {
        diagram.append("    %s --> [*]\n".formatted(name(from)));
      }
    }
    return diagram.append("```\n").toString();
  }

  /** A line of the diagram; empty if there is no such transition. */
  private String edge(Class<?> from, Class<?> to) {
    List<String> labels =
        transitions.all().stream()
            .filter(transition -> transition.from() == from && transition.to() == to)
            .map(Transition::label)
            .sorted()
            .toList();
    if (labels.isEmpty()) {
      return "";
    }
    String text = String.join(", ", labels);
    return "    %s --> %s%s\n".formatted(name(from), name(to), text.isEmpty() ? "" : ": " + text);
  }

  private static String name(Class<?> state) {
    return state.getSimpleName().replace("Vms", "VMs");
  }
}
