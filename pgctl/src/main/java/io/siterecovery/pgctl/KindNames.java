package io.siterecovery.pgctl;

import java.util.List;

/** What users may call groups and VMs on the command line. */
final class KindNames {
    static final List<String> GROUPS =
            List.of("protectiongroup", "protectiongroups", "protection-group", "pg", "pgs");
    static final List<String> VMS = List.of("vm", "vms", "virtualmachine", "virtualmachines");

    private KindNames() {}
}
