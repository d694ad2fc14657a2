package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.store.ObjectStore;
import io.siterecovery.sandbox.kubernetes.store.ObjectTable;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The admission policies that have a binding. They are read again when one of both tables changes.
 *
 * @param <T> a policy with one of its bindings, in the form that is applied to writes
 */
final class BoundPolicies<T> {

  private record Read<T>(long policiesAt, long bindingsAt, List<T> rules) {}

  private final ObjectStore store;
  private final ObjectTable policies;
  private final ObjectTable bindings;
  private final BiFunction<ObjectNode, Binding, T> rule;
  private volatile Read<T> last = new Read<>(-1, -1, List.of());

  BoundPolicies(
      ObjectStore store,
      ObjectTable policies,
      ObjectTable bindings,
      BiFunction<ObjectNode, Binding, T> rule) {
    this.store = store;
    this.policies = policies;
    this.bindings = bindings;
    this.rule = rule;
  }

  List<T> current() {
    Read<T> known = last;
    long policiesAt = policies.lastChange();
    long bindingsAt = bindings.lastChange();
    if (known.policiesAt() != policiesAt || known.bindingsAt() != bindingsAt) {
      known = new Read<>(policiesAt, bindingsAt, read());
      last = known;
    }
    return known.rules();
  }

  private List<T> read() {
    List<T> rules = new ArrayList<>();
    for (Stored stored : store.list(bindings, "").objects()) {
      Binding binding = Binding.parse(stored.copy());
      Stored policy = store.get(policies, "", binding.policyName());
      if (policy != null) {
        rules.add(rule.apply(policy.copy(), binding));
      }
    }
    return List.copyOf(rules);
  }
}
