/**
 * Code that the services, the node agent and pgctl share. Unlike {@code io.siterecovery.model},
 * this package and its subpackages are not public API, so they can change in any release.
 */
@NullMarked
package io.siterecovery.common;

import org.jspecify.annotations.NullMarked;
