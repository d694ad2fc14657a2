/** Reads kubeconfigs as kubectl does, and sends requests to their API servers. */
@NullMarked
package io.siterecovery.pgctl.cluster;

import org.jspecify.annotations.NullMarked;
