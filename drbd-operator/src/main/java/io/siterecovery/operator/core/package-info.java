/** The operator's decisions, as pure functions. */
@NullMarked
package io.siterecovery.operator.core;

import org.jspecify.annotations.NullMarked;
