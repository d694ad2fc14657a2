package io.siterecovery.pgctl.group;

import io.siterecovery.model.crd.Names;
import io.siterecovery.pgctl.cli.KindNames;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code pgctl add vm} and {@code pgctl remove vm} share. */
final class MemberArguments {

  @Parameters(index = "0", paramLabel = "vm", description = "vm or virtualmachine.")
  private String kind = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "VM", description = "Name of a VM.")
  private List<String> vms = new ArrayList<>();

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      required = true,
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  String group = "";

  List<String> vms() {
    if (!KindNames.VMS.contains(kind.toLowerCase(Locale.ROOT))) {
      throw new UsageError("expected vm, not " + Failure.quoted(kind));
    }
    for (String vm : vms) {
      if (vm.length() > Names.SUBDOMAIN_LENGTH || !vm.matches(Names.SUBDOMAIN)) {
        throw new UsageError(
            "invalid VM name %s: it must consist of lowercase letters, digits, - and ."
                .formatted(Failure.quoted(vm)));
      }
    }
    return vms.stream().distinct().toList();
  }
}
