/**
 * The replies of LINSTOR's REST API, as pgctl, the control plane and the tenant-manager read them.
 * Only this package interprets LINSTOR's flags and states, so that no two programs can disagree on
 * what counts as a copy of the data.
 */
@NullMarked
package io.siterecovery.common.linstor;

import org.jspecify.annotations.NullMarked;
