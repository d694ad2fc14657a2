/** The user's settings, and the clusters that a command connects to. */
@NullMarked
package io.siterecovery.pgctl.connection;

import org.jspecify.annotations.NullMarked;
