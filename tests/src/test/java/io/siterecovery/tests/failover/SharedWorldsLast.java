package io.siterecovery.tests.failover;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;

/**
 * Starts the shared worlds as late as possible, because even an idle world takes CPU time from the
 * tests that have one of their own. Within each part, {@code @Order} applies.
 */
final class SharedWorldsLast implements ClassOrderer {

    @Override
    public void orderClasses(ClassOrdererContext context) {
        new ClassOrderer.OrderAnnotation().orderClasses(context);
        context.getClassDescriptors().sort(Comparator.comparingInt(SharedWorldsLast::part));
    }

    private static int part(ClassDescriptor test) {
        if (uses(test, OnboardedWorld.Shared.class)) {
            return 1;
        }
        return uses(test, FailoverWorld.Shared.class) ? 2 : 0;
    }

    private static boolean uses(ClassDescriptor test, Class<? extends Extension> world) {
        return test.findRepeatableAnnotations(ExtendWith.class).stream()
                .anyMatch(with -> List.of(with.value()).contains(world));
    }
}
