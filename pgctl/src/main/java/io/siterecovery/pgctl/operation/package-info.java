/** Creates and watches Failovers, and interprets their results, for any command. */
@NullMarked
package io.siterecovery.pgctl.operation;

import org.jspecify.annotations.NullMarked;
