package io.siterecovery.sandbox.kubernetes.http;

import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.print.Tables;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * The watch that a client requests.
 *
 * @param after changes after this resourceVersion; with {@code fromPresent}, the current objects
 *     come first
 * @param markInitialEnd whether a bookmark separates the current objects from later changes
 */
record WatchRequest(
    ApiResource resource,
    String namespace,
    Predicate<Stored> selector,
    long after,
    boolean fromPresent,
    boolean bookmarks,
    boolean markInitialEnd,
    Duration timeout,
    ResponseFormat form,
    Tables.Include include) {}
