package io.siterecovery.tests.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads what the status tells the owner of a VM to do. */
record EverydayAdvice(EverydayWorld world) {

  private static final Pattern OVERWRITE =
      Pattern.compile("To overwrite it, run at that site: (kubectl annotate vm [^=]+=true)");

  /**
   * Returns early with a VM that the status says to protect again, because that takes minutes,
   * which must not count as waiting.
   *
   * @param repaired the VMs for which that advice has already been followed
   */
  Optional<EverydayVm> awaitHealth(List<EverydayVm> all, Set<EverydayVm> repaired) {
    List<EverydayVm> advised = new ArrayList<>();
    world.soon(() -> {
      all.stream()
          .filter(vm -> !repaired.contains(vm) && mustBeProtectedAgain(vm))
          .forEach(advised::add);
      if (advised.isEmpty()) {
        all.forEach(vm -> overwrite(vm, String.join("\n", world.claims.complaints(vm))));
        all.forEach(world.claims::assertHealthy);
      }
    });
    return advised.stream().findFirst();
  }

  private boolean mustBeProtectedAgain(EverydayVm vm) {
    String advice = "(?is).*\\bVM %s\\b.*protect a VM again.*".formatted(vm.name);
    return world.claims.complaints(vm).stream().anyMatch(complaint -> complaint.matches(advice));
  }

  /** Returns whether the text advises to overwrite a VM at the standby site. */
  boolean overwrite(EverydayVm vm, String text) {
    Matcher advice = OVERWRITE.matcher(text);
    boolean isAdvised = advice.find();
    if (isAdvised) {
      world.paste(vm.standby(), advice.group(1) + " --overwrite");
    }
    return isAdvised;
  }
}
