package io.siterecovery.tests;

import io.siterecovery.tests.failover.EndToEndOrder;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * The classes of both suites in one process, so that a random order mixes them. It runs only if it
 * is named.
 */
@Suite
@ConfigurationParameter(key = ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, value = EndToEndOrder.NAME)
@SelectPackages("io.siterecovery.tests.failover")
@IncludeClassNamePatterns(".*E2E")
class EndToEndSuite {}
