/** Adapters for the quorum cluster, Kafka and the workload clusters. */
@NullMarked
package io.siterecovery.tenants.adapter;

import org.jspecify.annotations.NullMarked;
