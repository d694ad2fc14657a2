/** Clusters for tests that run on the embedded API server and on Kubernetes' own programs alike. */
@NullMarked
package io.siterecovery.tests.clusters;

import org.jspecify.annotations.NullMarked;
