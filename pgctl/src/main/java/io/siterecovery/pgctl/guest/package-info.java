/** A VM that numbers its writes, so that a lost one can be noticed from outside. */
@NullMarked
package io.siterecovery.pgctl.guest;

import org.jspecify.annotations.NullMarked;
