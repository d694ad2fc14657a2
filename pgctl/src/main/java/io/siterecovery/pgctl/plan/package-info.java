/** The commands for RecoveryPlans and their runs. */
@NullMarked
package io.siterecovery.pgctl.plan;

import org.jspecify.annotations.NullMarked;
