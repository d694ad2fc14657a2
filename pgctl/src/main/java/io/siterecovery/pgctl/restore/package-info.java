/** {@code pgctl restore}: puts a VM's disks back to a snapshot, by way of new disks. */
@NullMarked
package io.siterecovery.pgctl.restore;

import org.jspecify.annotations.NullMarked;
