/** Networks that exist only for one test failover, on which copies keep their addresses. */
@NullMarked
package io.siterecovery.failover.core.testfailover.network;

import org.jspecify.annotations.NullMarked;
