/**
 * Decides in which order the copies of a group are created, checked and removed in a test failover,
 * and when a snapshot may be taken.
 */
@NullMarked
package io.siterecovery.failover.core.testfailover;

import org.jspecify.annotations.NullMarked;
