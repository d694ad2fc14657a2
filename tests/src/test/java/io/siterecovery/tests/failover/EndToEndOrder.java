package io.siterecovery.tests.failover;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Sorts the classes so that they need the fewest worlds, or shuffles them if {@code order.seed} is
 * set. The order affects only the duration of a run.
 */
public final class EndToEndOrder implements ClassOrderer {

  public static final String NAME = "io.siterecovery.tests.failover.EndToEndOrder";

  /** These start last, because an idle world takes CPU time from tests that have their own. */
  private static final List<SharedWorld.Kind<?>> SHARED =
      List.of(Worlds.ONBOARDED, Worlds.QUICKSTART);

  @Override
  public void orderClasses(ClassOrdererContext context) {
    List<? extends ClassDescriptor> classes = context.getClassDescriptors();
    Optional<String> seed = context.getConfigurationParameter("order.seed");
    // JUnit finds the classes in the order of the file system, which differs between machines.
    classes.sort(Comparator.comparing(ClassDescriptor::getDisplayName));
    if (seed.isPresent()) {
      Collections.shuffle(classes, new java.util.Random(seed.get().hashCode()));
    } else {
      classes.sort(
          Comparator.comparingInt(EndToEndOrder::kind).thenComparingInt(EndToEndOrder::rank));
    }
  }

  private static int kind(ClassDescriptor test) {
    return shared(test).map(world -> SHARED.indexOf(world.kind())).orElse(-1);
  }

  private static int rank(ClassDescriptor test) {
    return shared(test).map(SharedWorld::rank).orElse(0);
  }

  private static Optional<SharedWorld<?>> shared(ClassDescriptor test) {
    for (Object extension :
        AnnotationSupport.findAnnotatedFieldValues(test.getTestClass(), RegisterExtension.class)) {
      if (extension instanceof SharedWorld<?> world && SHARED.contains(world.kind())) {
        return Optional.of(world);
      }
    }
    return Optional.empty();
  }
}
