/** Presents recovery runs: the timeline, the exit code and the report. Pure. */
@NullMarked
package io.siterecovery.pgctl.plan;

import org.jspecify.annotations.NullMarked;
