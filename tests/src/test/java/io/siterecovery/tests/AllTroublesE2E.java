package io.siterecovery.tests;

import io.siterecovery.tests.failover.EndToEndOrder;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/** End-to-end tests in which something fails, in one process, so that they share one world. */
@Suite(failIfNoTests = false)
@ConfigurationParameter(key = ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, value = EndToEndOrder.NAME)
@SelectPackages("io.siterecovery.tests.failover")
@IncludeClassNamePatterns(AllTroublesE2E.TROUBLES)
class AllTroublesE2E {

  static final String TROUBLES =
      ".*\\.(Automatic|Emergency|Interruptions|InvalidEdit|KilledProtection|KilledTestFailover|PausedInstance|Protection|RandomFaults|Reachability|ReleasedWorld|ResyncLoss|SecondFault|Stuck|Taints|Takeover|TestFailover|TwoClusters)E2E";
}
