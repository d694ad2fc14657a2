package io.siterecovery.tests.released;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.siterecovery.model.Release;
import io.siterecovery.tests.architecture.WithoutTests;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Public and protected Java types and members, as their users compile against them. */
final class JavaSurface {

  static final String INTERNAL_EVENTS = "io.siterecovery.events.internal";

  private static final List<String> PACKAGES =
      List.of("io.siterecovery.events", "io.siterecovery.model");
  private static final String CONTRACT = "io.siterecovery.platform";
  private static final String OURS = "io.siterecovery.";
  private static final List<String> OF_ANY_OBJECT = List.of("equals", "hashCode", "toString");

  private final Surface surface = new Surface();

  static Surface present() {
    JavaSurface made = new JavaSurface();
    types().forEach(type -> made.add(type.reflect()));
    return made.surface;
  }

  /** The types of the stable packages that users can name. */
  static List<JavaClass> types() {
    return new ClassFileImporter()
            .withImportOption(new WithoutTests())
            .importPackages(Stream.concat(PACKAGES.stream(), Stream.of(CONTRACT)).toList())
            .stream()
            .filter(JavaSurface::isStable)
            .filter(type -> isVisible(type.reflect()))
            .toList();
  }

  private static boolean isStable(JavaClass type) {
    return !type.getPackageName().startsWith(CONTRACT + ".")
        && !type.getName().startsWith(INTERNAL_EVENTS + ".")
        && !type.getSimpleName().equals("package-info");
  }

  private static boolean isVisible(Class<?> type) {
    return isVisible(type.getModifiers())
        && !type.isAnonymousClass()
        && !type.isLocalClass()
        && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private void add(Class<?> type) {
    String name = type.getName();
    surface.offer(name, kind(type));
    if (type.getGenericSuperclass() != null && !type.isEnum() && !type.isRecord()) {
      surface.offer(name, "extends " + shown(type.getGenericSuperclass()));
    }
    for (Type parent : type.getGenericInterfaces()) {
      surface.offer(name, "is a " + shown(parent));
    }
    if (isClosed(type)) {
      surface.demand(name, "no subtypes by users");
    }
    Stream.of(type.getDeclaredFields()).forEach(field -> field(name, field));
    Stream.of(type.getDeclaredConstructors())
        .filter(JavaSurface::isOffered)
        .forEach(made -> surface.offer(name, "new" + signature(made)));
    Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
        .filter(JavaSurface::isOffered)
        .filter(method -> method.getDeclaringClass().getName().startsWith(OURS))
        .filter(method -> !OF_ANY_OBJECT.contains(method.getName()))
        .forEach(method -> method(type, method));
  }

  private static String kind(Class<?> type) {
    if (type.isAnnotation()) {
      return "annotation";
    }
    if (type.isInterface()) {
      return "interface";
    }
    return type.isRecord() ? "record" : type.isEnum() ? "enum" : "class";
  }

  private static boolean isClosed(Class<?> type) {
    return type.isSealed() || type.isEnum() || Modifier.isFinal(type.getModifiers());
  }

  private static boolean isOffered(Executable member) {
    return isVisible(member.getModifiers()) && !member.isSynthetic();
  }

  private void field(String owner, Field field) {
    if (isVisible(field.getModifiers()) && !field.isSynthetic()) {
      surface.offer(
          owner,
          modifier(field.getModifiers())
              + shown(field.getGenericType())
              + " "
              + field.getName()
              + constant(field));
    }
  }

  /** Compilers copy the values of constants into the code that uses them. */
  private static String constant(Field field) {
    boolean isCopied = field.getType().isPrimitive() || field.getType() == String.class;
    // The version is read at run time, and differs in each release.
    if (!isCopied
        || !Modifier.isStatic(field.getModifiers())
        || field.getDeclaringClass() == Release.class) {
      return "";
    }
    try {
      return " = " + field.get(null);
    } catch (IllegalAccessException e) {
      return "";
    }
  }

  private void method(Class<?> type, Method method) {
    String line =
        modifier(method.getModifiers())
            + shown(method.getGenericReturnType())
            + " "
            + method.getName()
            + signature(method);
    surface.offer(type.getName(), line);
    if (Modifier.isAbstract(method.getModifiers()) && !isClosed(type)) {
      if (method.getDefaultValue() == null) {
        // A subject of its own: a type that was closed has no implementations to break.
        surface.demand(type.getName() + " implemented", "needs " + line);
      } else {
        surface.offer(type.getName(), method.getName() + " has a default");
      }
    }
  }

  private static String signature(Executable member) {
    String thrown = list(member.getGenericExceptionTypes());
    return "("
        + list(member.getGenericParameterTypes())
        + ")"
        + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String list(Type... types) {
    return Stream.of(types).map(JavaSurface::shown).collect(Collectors.joining(", "));
  }

  private static String modifier(int modifiers) {
    return Modifier.isStatic(modifiers) ? "static " : "";
  }

  private static String shown(Type type) {
    return type.getTypeName().replaceAll("\\b(java|io\\.siterecovery)\\.([a-z]+\\.)*(?=[A-Z])", "");
  }
}
