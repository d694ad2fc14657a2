/** The commands that protect VMs, and that create, change, check and delete groups. */
@NullMarked
package io.siterecovery.pgctl.group;

import org.jspecify.annotations.NullMarked;
