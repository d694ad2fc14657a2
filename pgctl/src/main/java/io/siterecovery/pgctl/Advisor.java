package io.siterecovery.pgctl;

import java.util.List;

/**
 * Produces one kind of finding for {@code pgctl status}. Implementations are pure, and are
 * registered in {@link Advice#of}.
 */
@FunctionalInterface
interface Advisor {
    List<Advice> advise(Overview overview);
}
