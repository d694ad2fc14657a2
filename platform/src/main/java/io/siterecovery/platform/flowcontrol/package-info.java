/** Concurrency limits and fair scheduling between tenants. */
@NullMarked
package io.siterecovery.platform.flowcontrol;

import org.jspecify.annotations.NullMarked;
