package io.siterecovery.pgctl;

import java.util.List;

/**
 * One kind of advice in {@code pgctl status}. To add a kind, write a class and list it in {@link
 * Advice#of}. Pure: it reads the overview and nothing else.
 */
@FunctionalInterface
interface Advisor {
    List<Advice> advise(Overview overview);
}
