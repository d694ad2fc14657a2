package io.siterecovery.failover.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Checks that the diagram in {@code docs/safety.md} has exactly the transitions of the code. */
@Tag("thorough")
@TestInstance(Lifecycle.PER_CLASS)
class StateDiagramTest {

  private static final Path PAGE = Path.of("..", "docs", "safety.md");
  private static final Path REASONS = Path.of("..", "docs", "status.md");
  private static final String BEGIN = "<!-- states, drawn from the code -->\n";
  private static final String END = "<!-- end of states -->\n";

  private final Transitions transitions = Transitions.explored();

  @Test
  void the_picture_in_the_safety_page_is_what_the_code_does() throws IOException {
    String page = Files.readString(PAGE);
    String drawn = page.substring(page.indexOf(BEGIN) + BEGIN.length(), page.indexOf(END));
    assertThat(drawn).isEqualTo(picture());
  }

  @Test
  void the_manual_explains_every_refusal() throws IOException {
    String page = Files.readString(REASONS);
    assertThat(transitions.reasons())
        .filteredOn(reason -> !reason.contains(" "))
        .isNotEmpty()
        .allSatisfy(reason -> assertThat(page).contains("`" + reason + "`"));
  }

  private String picture() {
    List<Class<?>> states = new ArrayList<>(List.of(Pending.class));
    states.addAll(List.of(Active.class.getPermittedSubclasses()));
    states.addAll(List.of(Finished.class.getPermittedSubclasses()));
    StringBuilder picture = new StringBuilder("```mermaid\nstateDiagram-v2\n");
    picture.append("    [*] --> Pending\n");
    for (Class<?> from : states) {
      for (Class<?> to : states) {
        transitions
            .reasons(from, to)
            .ifPresent(
                whys -> {
                  picture.append("    ").append(word(from));
                  picture.append(" --> ").append(word(to));
                  picture.append(whys.isEmpty() ? "" : ": ");
                  picture.append(String.join(", ", whys)).append('\n');
                });
      }
      if (Finished.class.isAssignableFrom(from)) {
        picture.append("    ").append(word(from)).append(" --> [*]\n");
      }
    }
    return picture.append("```\n").toString();
  }

  private static String word(Class<?> state) {
    return state.getSimpleName().replace("Vms", "VMs");
  }
}
