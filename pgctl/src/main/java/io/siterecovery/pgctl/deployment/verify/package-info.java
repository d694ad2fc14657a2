/** The command {@code deployment verify}, which fails a VM of its own over and back. */
@NullMarked
package io.siterecovery.pgctl.deployment.verify;

import org.jspecify.annotations.NullMarked;
