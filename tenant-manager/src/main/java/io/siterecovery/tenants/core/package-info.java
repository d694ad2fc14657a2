/** Pure logic: a deployment's desired resources, its access rules and its preflight checks. */
@NullMarked
package io.siterecovery.tenants.core;

import org.jspecify.annotations.NullMarked;
