package io.siterecovery.operator.core;

import java.util.List;

/**
 * How the chart configures holder pods.
 *
 * @param image any image with {@code sleep} that runs as a user other than root
 * @param pullSecrets names of Secrets in the VM's namespace
 * @param priorityClass empty for none
 */
public record HolderSettings(String image, List<String> pullSecrets, String priorityClass) {

  /** Changes whenever a pull that has failed might now succeed. */
  String source() {
    return image + " " + pullSecrets;
  }
}
