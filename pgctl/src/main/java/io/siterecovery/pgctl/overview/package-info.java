/** Queries all clusters at once, and merges their replies. */
@NullMarked
package io.siterecovery.pgctl.overview;

import org.jspecify.annotations.NullMarked;
