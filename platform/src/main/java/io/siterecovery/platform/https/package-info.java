/** TLS for the servers that users call. */
@NullMarked
package io.siterecovery.platform.https;

import org.jspecify.annotations.NullMarked;
