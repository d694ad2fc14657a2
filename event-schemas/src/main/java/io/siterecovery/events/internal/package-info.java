/** Code on events that only Site Recovery's own modules share. */
@NullMarked
package io.siterecovery.events.internal;

import org.jspecify.annotations.NullMarked;
