package io.siterecovery.failover.core.collections;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable list that finds its elements by a key. A decision looks up something for each VM
 * of a group, and searching the list each time would take quadratic time. It equals any list with
 * the same elements, so records can have it as a component.
 */
public final class Indexed<T> extends AbstractList<T> implements RandomAccess {

  private final List<T> elements;
  private final Function<T, String> key;
  private @Nullable Map<String, List<T>> index;

  private Indexed(List<T> elements, Function<T, String> key) {
    this.elements = List.copyOf(elements);
    this.key = key;
  }

  /** A list that is already indexed by the same function instance keeps its index. */
  public static <T> Indexed<T> by(Function<T, String> key, List<T> elements) {
    return elements instanceof Indexed<T> indexed && indexed.key.equals(key)
        ? indexed
        : new Indexed<>(elements, key);
  }

  /** The elements with this key, in the order of the list. */
  public List<T> with(String wanted) {
    Map<String, List<T>> known = index;
    if (known == null) {
      known = new HashMap<>();
      for (T element : elements) {
        known.computeIfAbsent(key.apply(element), _ -> new ArrayList<>(1)).add(element);
      }
      known.replaceAll((_, same) -> List.copyOf(same));
      index = known;
    }
    return known.getOrDefault(wanted, List.of());
  }

  @Override
  public T get(int position) {
    return elements.get(position);
  }

  @Override
  public int size() {
    return elements.size();
  }
}
