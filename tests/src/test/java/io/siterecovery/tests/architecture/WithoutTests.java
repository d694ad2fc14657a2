package io.siterecovery.tests.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.util.regex.Pattern;

/** ArchUnit's own option knows test classes by {@code target}, which a profile may change. */
public final class WithoutTests implements ImportOption {

  private static final Pattern TESTS = Pattern.compile(".*/test-classes/.*");

  @Override
  public boolean includes(Location location) {
    return !location.matches(TESTS);
  }
}
