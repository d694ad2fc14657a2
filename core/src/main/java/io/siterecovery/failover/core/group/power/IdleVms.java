package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * VMs that stay stopped although their group runs: VMs that have not run since they were added,
 * finished {@code Once} VMs, and, with {@code vmPower: Owner}, VMs that their owners stopped.
 *
 * <p>The {@link ApiGroups#POWER} annotation records whether a failover must start a VM. It is
 * mirrored to the standby site, so that it survives the loss of the active site.
 */
public record IdleVms(GroupObservation observed) {

  private static final String ON = "on";
  private static final String OFF = "off";
  private static final String FINISHED = "finished";

  /** Whether owners may switch single VMs on and off. */
  public boolean areOwned() {
    return observed
        .definition()
        .map(Definition::spec)
        .or(() ->
            observed.sites().stream()
                .flatMap(site -> site.copy().stream())
                .map(Copy::spec)
                .findFirst())
        .filter(spec -> "Owner".equals(spec.vmPower()))
        .isPresent();
  }

  /** Whether a VM stays stopped at the active site. */
  boolean includes(Site site, Member member) {
    if (isFinished(site, member)) {
      return true;
    }
    if (!PowerSwitch.isOff(member)) {
      return false;
    }
    if (new MigratedVms(observed).include(member)) {
      return true;
    }
    return areOwned()
        ? isStoppedByOwner(site, member)
        : neverRan(site, member) || isLeftAlone(member);
  }

  /**
   * Whether no operation waits until this VM runs, because its owner switched it off, it has
   * finished, or it was migrated to another cluster.
   */
  public boolean isIntentionallyStopped(Site site, Member member) {
    return isFinished(site, member)
        || ((areOwned() || new MigratedVms(observed).include(member)) && includes(site, member));
  }

  /**
   * Whether a failover would leave the VM stopped at the target. While the active site is
   * unreachable, only the annotation on the copy is available.
   */
  public boolean wouldStayOff(Site source, Member copy) {
    Optional<Member> original = named(source, copy).filter(m -> m.vm().isPresent());
    if (source.known() && original.isPresent()) {
      return isIntentionallyStopped(source, original.get());
    }
    String recorded = annotation(copy, ApiGroups.POWER);
    return recorded.equals(FINISHED) || (areOwned() && recorded.equals(OFF));
  }

  /** Whether a VM stays off after a failover to the target, which may already have it. */
  public boolean isIntentionallyStoppedAfter(Site source, Site target, Member vm) {
    boolean arrived =
        observed.activeSite().filter(target.cluster()::equals).isPresent()
            && !observed.notRecoveredAt(target.cluster()).contains(vm.name());
    return arrived ? isIntentionallyStopped(target, vm) : wouldStayOff(source, vm);
  }

  /**
   * Whether a VM with the run strategy {@code Once} has finished. A failover leaves it halted,
   * because KubeVirt would start it again at each site where it is defined with {@code Once}.
   */
  private boolean isFinished(Site site, Member member) {
    return PowerSwitch.isFinished(member)
        || (PowerSwitch.isOff(member) && recordedLast(site, member).equals(FINISHED));
  }

  Power toStop(Member member) {
    if (PowerSwitch.isFinished(member)) {
      return Power.LOCK_FINISHED;
    }
    return areOwned()
            && PowerSwitch.isOff(member)
            && !annotation(member, ApiGroups.POWER).equals(ON)
        ? Power.LOCK_OFF
        : Power.STOP;
  }

  /**
   * Whether another tool has switched the VM against the group's {@code desiredState} so often that
   * it is not switched back yet.
   */
  boolean isLeftAlone(Member member) {
    return isSwitchedByOthers(member)
        && observed.now().isBefore(PowerConflict.of(member, observed.now()).due());
  }

  /**
   * The annotation for the write that switches the VM back; empty if no other tool has switched it.
   */
  String switchedBack(Member member) {
    return isSwitchedByOthers(member)
        ? PowerConflict.of(member, observed.now()).next(observed.now())
        : "";
  }

  /** Adds the {@link #switchedBack} annotation to a stop at the active site. */
  GroupEffect noting(GroupEffect effect) {
    return effect instanceof PatchVm p && p.power() == Power.STOP
        ? observed.site(p.cluster()).stream()
            .flatMap(site -> site.member(p.name()).stream())
            .findFirst()
            .<GroupEffect>map(member ->
                new PatchVm(
                    p.cluster(),
                    p.name(),
                    p.observed(),
                    p.fencingToken(),
                    p.power(),
                    p.tolerates(),
                    switchedBack(member),
                    GroupEffect.Means.SPEC))
            .orElse(effect)
        : effect;
  }

  /**
   * Whether another tool has switched the VM. A VM that the group has stopped has the annotation
   * {@code on} until the group starts it.
   */
  private boolean isSwitchedByOthers(Member member) {
    boolean stoppedByUs = annotation(member, ApiGroups.POWER).equals(ON);
    return ownership().lock().isEmpty()
        && epoch(member) == ownership().epoch()
        && !PowerSwitch.hasCrashed(member)
        && PowerSwitch.isOff(member) != stoppedByUs;
  }

  /**
   * Whether the VM has not run since it was added to the group. A failover to the active site still
   * starts it.
   */
  public boolean neverRan(Site site, Member member) {
    return PowerSwitch.isOff(member)
        && fencingToken(member).isEmpty()
        && ownership().lock().isEmpty()
        && counterparts(site, member)
            .filter(namesake -> namesake.vm().isPresent())
            .filter(namesake -> annotation(namesake, ApiGroups.COPY_OF).isEmpty())
            .findAny()
            .isEmpty();
  }

  /**
   * Whether the owner stopped the VM, according to the latest annotation, written when the source
   * was fenced or later.
   */
  private boolean isStoppedByOwner(Site site, Member member) {
    Optional<FencingToken> own = fencingToken(member);
    if (own.isEmpty()) {
      return true;
    }
    if (closed(site, member).isPresent()) {
      return !recordedLast(site, member).equals(ON);
    }
    String recorded = annotation(member, ApiGroups.POWER);
    return recorded.isEmpty() ? epoch(member) == ownership().epoch() : recorded.equals(OFF);
  }

  private String recordedLast(Site site, Member member) {
    return annotation(closed(site, member).orElse(member), ApiGroups.POWER);
  }

  /** The same VM at the other site, if it was fenced there after this one got its fencing token. */
  private Optional<Member> closed(Site site, Member member) {
    return counterparts(site, member)
        .filter(namesake -> epoch(namesake) > epoch(member))
        .max(Comparator.comparingLong(this::epoch));
  }

  /** The pending annotation change for a VM at the active site. */
  Optional<Power> toRecordHere(Site site, Member member) {
    String recorded = annotation(member, ApiGroups.POWER);
    if (isFinished(site, member)) {
      return recorded.equals(FINISHED) && epoch(member) == ownership().epoch()
          ? Optional.empty()
          : Optional.of(Power.KEPT_FINISHED);
    }
    if (!PowerSwitch.isOff(member)) {
      return recorded.isEmpty() && annotation(member, ApiGroups.MIGRATED_BY).isEmpty()
          ? Optional.empty()
          : Optional.of(Power.AS_BEFORE);
    }
    return areOwned() && !(recorded.equals(OFF) && epoch(member) == ownership().epoch())
        ? Optional.of(Power.KEPT_OFF)
        : Optional.empty();
  }

  /**
   * The write that renews the fencing token of a VM that cannot be started yet. A halted VM with
   * the current token and no annotation counts as switched off by its owner, so the write records
   * that it is not.
   */
  Power toRenew(Site site, Member member) {
    boolean startsLater =
        areOwned()
            && ownership().owner().isAt(site.cluster())
            && member.halted()
            && !includes(site, member);
    return startsLater ? Power.KEPT_ON : Power.AS_IT_IS;
  }

  /**
   * The change that a VM's annotations still need at a site where it may not run: the standby site,
   * or the active one if the VM was not recovered there.
   */
  Optional<Power> toRecordElsewhere(Site here, Member member) {
    Optional<Site> other =
        observed.sites().stream()
            .filter(_ -> observed.activeSite().isPresent() && ownership().lock().isEmpty())
            .filter(site -> site.known() && !site.cluster().equals(here.cluster()))
            .findFirst();
    Optional<Member> namesake =
        other.flatMap(site -> named(site, member)).filter(t -> t.vm().isPresent());
    if (namesake.isEmpty()) {
      return Optional.empty();
    }
    String recorded = annotation(member, ApiGroups.POWER);
    if (isFinished(other.get(), namesake.get())) {
      return recorded.equals(FINISHED) ? Optional.empty() : Optional.of(Power.KEPT_FINISHED);
    }
    boolean off =
        areOwned()
            && PowerSwitch.isOff(namesake.get())
            && !annotation(namesake.get(), ApiGroups.POWER).equals(ON);
    if (off) {
      return recorded.equals(OFF) ? Optional.empty() : Optional.of(Power.KEPT_OFF);
    }
    boolean outdated = recorded.equals(FINISHED) || (areOwned() && recorded.equals(OFF));
    return outdated ? Optional.of(Power.KEPT_ON) : Optional.empty();
  }

  private Stream<Member> counterparts(Site here, Member member) {
    return observed.sites().stream()
        .filter(site -> !site.cluster().equals(here.cluster()))
        .flatMap(site -> named(site, member).stream());
  }

  private static Optional<Member> named(Site site, Member member) {
    return site.member(member.name());
  }

  private Optional<FencingToken> fencingToken(Member member) {
    FencingToken ours = ownership().fencingToken(observed.deployment(), observed.group());
    return member.fencingToken().filter(ours::sameGroup);
  }

  private long epoch(Member member) {
    return fencingToken(member).map(FencingToken::epoch).orElse(0L);
  }

  private Ownership ownership() {
    return observed.ownership().map(ObservedOwnership::ownership).orElseGet(Ownership::unclaimed);
  }

  private static String annotation(Member member, String key) {
    return member.vm().map(vm -> vm.meta().annotations().getOrDefault(key, "")).orElse("");
  }
}
