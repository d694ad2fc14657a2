/** What the services share to call a LINSTOR controller. */
@NullMarked
package io.siterecovery.platform.linstor;

import org.jspecify.annotations.NullMarked;
