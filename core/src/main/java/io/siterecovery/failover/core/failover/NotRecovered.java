package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.UserText;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A VM that is not recovered with the rest of its group. A member stays fenced at both sites until
 * a later failover recovers it. A VM that has not joined is left as it is.
 *
 * @param why what was observed, and what to do about it
 */
public record NotRecovered(String vm, String why) {

  /** The schema's limit per VM. The API server would reject a longer status. */
  private static final int MAX = 1024;

  private static final int MAX_STEPS = 3;

  public NotRecovered {
    why = UserText.shortened(why, MAX);
  }

  /**
   * Adds the VMs that the group lists or selects, and that have taken no part in the failover. A
   * member that was not listed at the transfer was not verified, and may be listed again since.
   */
  static AcceptedFailover withOthers(AcceptedFailover accepted, Observation.Side target) {
    ClusterId site = accepted.target();
    return accepted.withMoreNotRecovered(
        Stream.concat(
                target.unjoined().stream()
                    .map(vm -> new NotRecovered(vm.name(), VmMessages.unjoined(vm, site))),
                target.notRecovered().stream()
                    .map(vm -> new NotRecovered(vm, VmMessages.listedAgain(site))))
            .toList());
  }

  public static Set<String> names(Collection<NotRecovered> all) {
    return all.stream().map(NotRecovered::vm).collect(Collectors.toCollection(TreeSet::new));
  }

  static List<String> reasons(List<NotRecovered> all) {
    return all.stream().map(l -> l.vm() + ": " + l.why().split("\n", 2)[0]).toList();
  }

  /**
   * Lists the VMs and their reasons in one line, followed by the next steps, which they often
   * share. Long lists are truncated.
   */
  public static String describe(List<NotRecovered> all) {
    return Stream.concat(
            Stream.of(Message.list(reasons(all))),
            all.stream()
                .flatMap(l -> l.why().lines().skip(1))
                .filter(line -> !line.startsWith("Seen: "))
                .distinct()
                .limit(MAX_STEPS))
        .collect(Collectors.joining("\n"));
  }
}
