/** Mechanics that the services, the node agent and pgctl share. This package is not public API. */
@NullMarked
package io.siterecovery.common;

import org.jspecify.annotations.NullMarked;
