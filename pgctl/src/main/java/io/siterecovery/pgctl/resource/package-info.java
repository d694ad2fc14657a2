/** Finds custom resources, reads them as the model's records, and creates requests. */
@NullMarked
package io.siterecovery.pgctl.resource;

import org.jspecify.annotations.NullMarked;
