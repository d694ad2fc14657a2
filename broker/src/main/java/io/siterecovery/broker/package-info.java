/** The Kafka broker that the chart runs unless it is given another. */
@NullMarked
package io.siterecovery.broker;

import org.jspecify.annotations.NullMarked;
