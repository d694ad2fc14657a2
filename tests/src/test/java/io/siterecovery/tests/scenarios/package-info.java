@NullMarked
package io.siterecovery.tests.scenarios;

import org.jspecify.annotations.NullMarked;
