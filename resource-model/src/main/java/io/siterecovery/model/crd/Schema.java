package io.siterecovery.model.crd;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The parts of a field's schema that its Java type does not express. On a list or map of scalars,
 * {@code pattern}, lengths and bounds apply to the elements. A field is required unless it is
 * {@code @Nullable}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Schema {

  /** The description that {@code kubectl explain} prints. */
  String value();

  /** The allowed values; empty: any. */
  String[] words() default {};

  /** The default value as JSON; empty: no default. */
  String byDefault() default "";

  String pattern() default "";

  int minLength() default -1;

  int maxLength() default -1;

  long min() default Long.MIN_VALUE;

  long max() default Long.MAX_VALUE;

  /** Maximum number of elements of a list, or entries of a map. */
  int maxItems() default -1;

  int minItems() default -1;

  /** The field that identifies an element of the list; its value must be unique. */
  String key() default "";

  /** Whether the elements of the list must be distinct. */
  boolean distinct() default false;
}
