package io.siterecovery.pgctl.cli;

import java.util.List;

/** What users may call groups and VMs on the command line. */
public final class KindNames {
  public static final List<String> GROUPS =
      List.of("protectiongroup", "protectiongroups", "protection-group", "pg", "pgs");
  public static final List<String> VMS = List.of("vm", "vms", "virtualmachine", "virtualmachines");

  private KindNames() {}
}
