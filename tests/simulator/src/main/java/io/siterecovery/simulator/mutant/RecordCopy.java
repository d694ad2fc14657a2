package io.siterecovery.simulator.mutant;

import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies a record with another value in one component. */
final class RecordCopy {

  /** A record's accessor, such as {@code Observation::fence}: it names the component. */
  interface Component<R extends Record, V extends @Nullable Object> extends Serializable {
    V of(R of);
  }

  static <R extends Record, V extends @Nullable Object> R with(
      R original, Component<R, V> component, V value) {
    String name = nameOf(component);
    RecordComponent[] components = original.getClass().getRecordComponents();
    List<String> names = Arrays.stream(components).map(RecordComponent::getName).toList();
    try {
      @Nullable Object[] values = new Object[components.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = components[i].getAccessor().invoke(original);
      }
      values[names.indexOf(name)] = value;
      Class<?>[] types =
          Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      @SuppressWarnings("unchecked")
      R copy = (R) original.getClass().getDeclaredConstructor(types).newInstance(values);
      return copy;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot copy " + original.getClass(), e);
    }
  }

  /** Only the serialized form of a method reference has the method's name. */
  private static String nameOf(Component<?, ?> accessor) {
    try {
      Method form = accessor.getClass().getDeclaredMethod("writeReplace");
      form.setAccessible(true);
      return ((SerializedLambda) form.invoke(accessor)).getImplMethodName();
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("not a method reference: " + accessor, e);
    }
  }

  private RecordCopy() {}
}
