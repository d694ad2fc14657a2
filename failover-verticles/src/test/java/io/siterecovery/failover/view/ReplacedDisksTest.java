package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.status.ReplacedDisk;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplacedDisksTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, NOW, null, Map.of());

  private final TenantView view = new TenantView(_ -> {});
  private final PersistentVolumeFact current = volume(SOURCE, "new", "new", "root", "Bound");
  private @Nullable String stateOf;

  @Test
  void the_previous_volume_is_named_once_until_it_is_bound_again() {
    volume(SOURCE, "old", "old", "root", "Released");
    volume(TARGET, "old", "old/0", "root", "Released");
    assertThat(replaced()).containsExactly(new ReplacedDisk("vm", "root", "old", "cluster1"));

    volume(TARGET, "old", "old/0", "root-old", "Bound");
    volume(SOURCE, "old", "old", "root-old", "Bound");
    assertThat(replaced()).isEmpty();
  }

  @Test
  void a_volume_that_only_the_standby_site_still_has_is_named_there() {
    volume(TARGET, "old", "old", "root", "Released");
    assertThat(replaced()).containsExactly(new ReplacedDisk("vm", "root", "old", "cluster2"));
  }

  @Test
  void a_released_copy_of_the_current_volume_and_the_volume_of_another_pvc_are_no_old_data() {
    volume(TARGET, "new", "new/0", "root", "Released");
    volume(SOURCE, "other", "other", "scratch", "Released");
    assertThat(replaced()).isEmpty();
  }

  @Test
  void the_state_that_a_live_migration_leaves_is_no_old_data() {
    volume(SOURCE, "old", "old", "root", "Released");
    stateOf = "vm";
    assertThat(replaced()).isEmpty();
  }

  private PersistentVolumeFact volume(
      ClusterId site, String name, String handle, String pvc, String phase) {
    PersistentVolumeFact volume =
        new PersistentVolumeFact(META, "linstor", handle, "shop", pvc, phase, null);
    view.apply(
        new FactKey(site.name(), ResourceKind.PERSISTENT_VOLUME.qualified(), "", name), volume);
    return volume;
  }

  private List<ReplacedDisk> replaced() {
    Disk disk =
        new Disk(
            "root",
            Optional.of(
                new PersistentVolumeClaimFact(
                    META, "linstor", "new", "Bound", null, stateOf, null, null)),
            Optional.of(current),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            true);
    Member vm =
        new Member(
            "vm", Optional.empty(), Optional.empty(), List.of(), List.of(disk), Optional.empty());
    return new ReplacedDisks(view, "shop").of(site(SOURCE, List.of(vm)), site(TARGET, List.of()));
  }

  private static Site site(ClusterId cluster, List<Member> members) {
    return new Site(
        cluster, true, true, Optional.empty(), members, Optional.empty(), Optional.empty());
  }
}
