package io.siterecovery.watchers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommonFactsTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 0, Instant.EPOCH, null, Map.of());

  private final CommonFacts facts = new CommonFacts();

  @Test
  void a_listing_names_only_volumes_with_a_pvc_in_the_given_namespaces() {
    facts.put("a", volume("ours"));
    facts.put("b", volume("theirs"));
    facts.put("c", volume(null));
    assertThat(ours()).containsExactly("a");
    assertThat(facts.listing().namesFor(_ -> true)).containsExactlyInAnyOrder("a", "b");
    assertThat(facts.listing().get("c")).isEqualTo(volume(null));
  }

  @Test
  void a_listing_names_all_objects_of_other_kinds() {
    facts.put("at", new VolumeAttachmentFact(META, "a", "n1", true));
    assertThat(ours()).containsExactly("at");
  }

  @Test
  void deployments_share_a_listing_until_an_object_changes() {
    facts.put("a", volume("ours"));
    CommonFacts.Listing first = facts.listing();
    assertThat(facts.listing()).isSameAs(first);

    facts.put("b", volume("ours"));
    assertThat(ours()).containsExactlyInAnyOrder("a", "b");
    facts.remove("a");
    assertThat(ours()).containsExactly("b");
    facts.clear();
    assertThat(ours()).isEmpty();
    assertThat(first.namesFor(_ -> true)).containsExactly("a");
    assertThat(first.get("a")).isEqualTo(volume("ours"));
  }

  @Test
  void the_same_fact_again_is_no_change() {
    assertThat(facts.put("a", volume("ours"))).isTrue();
    assertThat(facts.put("a", volume("ours"))).isFalse();
    assertThat(facts.put("a", volume("theirs"))).isTrue();
  }

  private List<String> ours() {
    return facts.listing().namesFor("ours"::equals);
  }

  private static PersistentVolumeFact volume(@Nullable String claimNamespace) {
    return new PersistentVolumeFact(META, "d", "h", claimNamespace, "c", "Bound", null);
  }
}
