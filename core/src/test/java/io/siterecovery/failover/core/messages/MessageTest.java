package io.siterecovery.failover.core.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MessageTest {

  private static final Cause CUT = cut(List.of("n1 is down", "n2 is down"));

  /** Contains a format specifier, because names and errors from outside are never a template. */
  private static final String TEXT = "100%d";

  @Test
  void gives_the_summary_then_the_next_step_then_the_details() {
    assertThat(Message.of(CUT).text())
        .isEqualTo("cluster2 is cut off\nNext: fix the network\nSeen: n1 is down; n2 is down");
    assertThat(Message.of(CUT).textWhileWaiting())
        .isEqualTo("cluster2 is cut off\nSeen: n1 is down; n2 is down");
  }

  @Test
  void a_value_cannot_start_a_line() {
    for (String value : List.of("a\nb", "a\r\nb", "a\u2028b")) {
      Message message =
          Message.of(Reason.UNSAFE_TO_REMOVE_TAINTS, "%d of %s", 1, value)
              .next("check %s", List.of(value))
              .details(List.of(value));
      assertThat(message.text()).isEqualTo("1 of a b\nNext: check [a b]\nSeen: a b");
    }
  }

  @Test
  void stays_short_with_any_number_of_details() {
    Message message =
        Message.of(
            cut(
                IntStream.range(0, 1000)
                    .mapToObj(i -> "fact " + i + " " + "x".repeat(400))
                    .toList()));
    assertThat(message.text()).contains("fact 4").endsWith("; and 995 more");
    assertThat(message.text().length()).isLessThan(1_700);
    assertThat(Message.of(cut(message.details()))).as("read back").isEqualTo(message);
  }

  @Test
  void combines_several_causes_in_order_and_merges_equal_ones() {
    Cause off = new Cause.Text("Off", "the VMs are off", "start them", List.of());
    Message all = Message.of(new Cause.Several(List.of(CUT, off, cut(List.of("n3 is down")))));
    assertThat(all.reason()).isEqualTo("Cut");
    assertThat(all.text())
        .isEqualTo(
            "cluster2 is cut off; the VMs are off\nNext: fix the network\nNext: start them\n"
                + "Seen: n1 is down; n2 is down; n3 is down");
  }

  @ParameterizedTest
  @MethodSource("causes")
  void every_cause_has_a_reason_and_a_complete_message(Cause cause) {
    Message message = Message.of(cause);
    assertThat(Reason.parse(message.reason())).isPresent();
    assertComplete(message.text());
  }

  @ParameterizedTest
  @MethodSource("issues")
  void every_replica_issue_has_a_complete_message(ReplicaIssue issue) {
    assertComplete(ReplicaMessages.of(issue));
  }

  @Test
  void every_reason_has_a_cause() {
    assertThat(causes().map(cause -> Message.of((Cause) cause).reason()))
        .containsAll(Arrays.stream(Reason.values()).map(Reason::value).toList());
  }

  private static void assertComplete(String text) {
    assertThat(text.replace(TEXT, "text")).isNotBlank().doesNotContain("%", "[", "null", "PT1S");
  }

  private static Cause cut(List<String> details) {
    return new Cause.Text("Cut", "cluster2 is cut off", "fix the network", details);
  }

  static Stream<Object> causes() {
    return Arrays.stream(Cause.class.getPermittedSubclasses())
        .filter(Class::isSealed)
        .flatMap(MessageTest::samples);
  }

  static Stream<Object> issues() {
    return samples(ReplicaIssue.class);
  }

  /**
   * Values of a type that cover each subtype, enum constant, boolean and Optional at least once.
   */
  private static Stream<Object> samples(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Object value = samples(arguments[0]).findFirst().orElseThrow();
      Map<Type, List<Object>> containers =
          Map.of(
              Optional.class, List.of(Optional.of(value), Optional.empty()),
              List.class, List.of(List.of(value), List.of()),
              Set.class, List.of(Set.of(value)),
              Map.class,
                  List.of(
                      Map.of(
                          value,
                          samples(arguments[arguments.length - 1]).findFirst().orElseThrow())));
      return containers.getOrDefault(generic.getRawType(), List.of()).stream();
    }
    Map<Type, List<Object>> simple =
        Map.of(
            String.class, List.of(TEXT),
            int.class, List.of(1),
            boolean.class, List.of(true, false),
            Duration.class, List.of(Duration.ofSeconds(1)),
            Instant.class, List.of(Instant.EPOCH));
    Class<?> raw = (Class<?>) type;
    if (simple.containsKey(raw)) {
      return simple.get(raw).stream();
    }
    if (raw.isEnum()) {
      return Arrays.stream(raw.getEnumConstants());
    }
    return raw.isSealed()
        ? Arrays.stream(raw.getPermittedSubclasses()).flatMap(MessageTest::samples)
        : records(raw);
  }

  private static Stream<Object> records(Class<?> type) {
    List<List<Object>> values =
        Arrays.stream(type.getRecordComponents()).map(MessageTest::samplesOf).toList();
    int count = values.stream().mapToInt(List::size).max().orElse(1);
    return IntStream.range(0, count)
        .mapToObj(i -> create(type, values.stream().map(v -> v.get(i % v.size())).toArray()));
  }

  private static List<Object> samplesOf(RecordComponent component) {
    if (component.getType() == Cause.class) {
      return List.of(new FailureCause.Cancelled());
    }
    return component.getType() == ReplicaIssue.class
        ? List.of(new ReplicaIssue.KafkaOffsetsUnavailable())
        : samples(component.getGenericType()).toList();
  }

  private static Object create(Class<?> type, Object[] arguments) {
    Class<?>[] parameters =
        Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      return type.getDeclaredConstructor(parameters).newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type.getName(), e);
    }
  }
}
