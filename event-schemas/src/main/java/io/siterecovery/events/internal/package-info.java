/** Code on events that only Site Recovery's own modules share. It is not a stable interface. */
@NullMarked
package io.siterecovery.events.internal;

import org.jspecify.annotations.NullMarked;
