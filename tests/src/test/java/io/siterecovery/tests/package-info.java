/**
 * The suites of end-to-end tests. They take the longest, and in this package their names sort
 * before those of all other tests, so they start first.
 */
@NullMarked
package io.siterecovery.tests;

import org.jspecify.annotations.NullMarked;
