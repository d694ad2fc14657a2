package io.siterecovery.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Finds out whether the kernel refuses unsigned modules, such as a DRBD built on the node. */
final class ModuleSignatures {

  /**
   * A container sees neither the EFI variables nor securityfs. But with Secure Boot, kernels that
   * have IMA's architecture policy also turn {@code sig_enforce} on.
   */
  static boolean areRequired(Path root) {
    return has(root.resolve("sys/module/module/parameters/sig_enforce"), "^Y")
        || has(root.resolve("sys/kernel/security/lockdown"), "\\[(integrity|confidentiality)]")
        || has(root.resolve("proc/cmdline"), "(^| )lockdown=(integrity|confidentiality)");
  }

  private static boolean has(Path file, String pattern) {
    try {
      return Pattern.compile(pattern).matcher(Files.readString(file)).find();
    } catch (IOException hidden) {
      return false;
    }
  }

  private ModuleSignatures() {}
}
