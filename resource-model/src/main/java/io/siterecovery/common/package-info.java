/** Code that the services, the node agent and pgctl share. */
@NullMarked
package io.siterecovery.common;

import org.jspecify.annotations.NullMarked;
