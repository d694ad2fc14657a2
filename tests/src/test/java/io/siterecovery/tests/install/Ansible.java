package io.siterecovery.tests.install;

import io.siterecovery.tests.clusters.CondaPackages;
import org.junit.jupiter.api.Assumptions;

/**
 * The playbooks must run on both ends of the range that docs/install/install.md names. The oldest
 * Ansible is the one on the PATH, which in CI is that of Debian 12.
 */
final class Ansible {

  private Ansible() {}

  /** Returns the same command line for the newest Ansible, as {@code pip install} brings it. */
  static String newest(String command) throws Exception {
    try {
      return command.replaceFirst(
          "ansible-playbook",
          CondaPackages.python("3.15", "ansible==15.1.0", "kubernetes==37.0.3", "jsonpatch==1.49")
              .resolve("ansible-playbook")
              .toString());
    } catch (CondaPackages.Unavailable e) {
      System.err.println("SKIPPED: playbooks are not tested: " + e.getMessage());
      return Assumptions.abort(e.toString());
    }
  }
}
