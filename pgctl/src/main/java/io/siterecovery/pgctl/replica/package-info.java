/**
 * Changes the LINSTOR replicas of protected disks, for the commands that repair or restore them.
 */
@NullMarked
package io.siterecovery.pgctl.replica;

import org.jspecify.annotations.NullMarked;
