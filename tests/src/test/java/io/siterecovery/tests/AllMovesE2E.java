package io.siterecovery.tests;

import io.siterecovery.tests.failover.EndToEndOrder;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.ExcludeClassNamePatterns;
import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/** All other end-to-end tests, in one process, so that they share one world. */
@Suite(failIfNoTests = false)
@ConfigurationParameter(key = ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, value = EndToEndOrder.NAME)
@SelectPackages("io.siterecovery.tests.failover")
@IncludeClassNamePatterns(".*E2E")
@ExcludeClassNamePatterns(AllTroublesE2E.TROUBLES)
class AllMovesE2E {}
