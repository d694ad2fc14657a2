/** Benchmarks. Each prints its ratio to a floor measured in the same run, and asserts nothing. */
@NullMarked
package io.siterecovery.tests.bench;

import org.jspecify.annotations.NullMarked;
