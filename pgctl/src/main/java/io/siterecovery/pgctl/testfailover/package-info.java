/** The commands {@code test} and {@code test-report}. */
@NullMarked
package io.siterecovery.pgctl.testfailover;

import org.jspecify.annotations.NullMarked;
