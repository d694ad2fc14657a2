package io.siterecovery.failover.view.facts;

import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle view compresses its facts. Its answers stay the same. */
class IdleViewTest {

    private static final int EVENTS = 400;
    private static final List<String> SITES = List.of("cluster1", "cluster2");
    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The claim with the state of a TPM, which no VM lists among its disks. */
    private static final String TPM = "with-tpm";

    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void the_view_rests_after_a_period_without_reads() {
        TenantView view = new TenantView(_ -> {});
        assertThat(view.rest()).isTrue();
        view.drbd("a");
        assertThat(view.rest()).isFalse();
        assertThat(view.rest()).isTrue();
        view.reachability("cluster1");
        view.seenThrough("cluster1", "a");
        assertThat(view.rest()).as("beats and reachability are at hand").isTrue();
    }

    @Test
    void an_idle_view_may_stay_uncompressed_and_is_compressed_at_its_next_rest() {
        TenantView view = new TenantView(_ -> {});
        view.drbd("a");
        assertThat(Stream.generate(view::isIdle).limit(3)).containsExactly(false, true, true);
        assertThat(view.isAtRest()).isFalse();
        assertThat(view.rest()).isTrue();
        assertThat(view.isAtRest()).isTrue();
    }

    @Test
    void the_version_of_facts_follows_objects_and_silence_but_not_heartbeats() {
        TenantView view = new TenantView(_ -> {});
        FactKey site = FactKey.reachability("cluster1");
        view.apply(site, new ReachabilityFact(true, false, NOON, "site", ""));
        long first = view.factsVersion();
        view.apply(site, new ReachabilityFact(true, true, NOON, "site", ""));
        view.applyBeats(new RoutedBeats("cluster1", "site", Map.of()));
        assertThat(view.factsVersion()).isEqualTo(first);

        view.apply(site, new ReachabilityFact(false, true, NOON, "site", ""));
        view.applyDrbd("cluster1", "n1", "r0", null);
        view.apply(
                new FactKey("cluster1", ResourceKind.SECRET.qualified(), "shop", "s"),
                new ConfigurationFact(new ObjectMeta("u", "1", 1, NOON, null, Map.of())));
        assertThat(view.factsVersion()).isEqualTo(first + 3);
    }

    @Test
    void where_much_is_known_it_stays_open_for_longer() {
        TenantView view = new TenantView(_ -> {});
        for (int i = 0; i < 2_500; i++) {
            ObjectMeta meta = new ObjectMeta("u" + i, "1", 1, NOON, null, Map.of());
            view.apply(
                    new FactKey("cluster1", ResourceKind.SECRET.qualified(), "shop", "s" + i),
                    new ConfigurationFact(meta));
        }
        assertThat(Stream.generate(view::rest).limit(4)).containsExactly(false, false, false, true);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void one_that_rests_after_each_event_says_the_same_as_one_that_never_does(long seed) {
        List<Change> changes = new ArrayList<>();
        List<Change> changesOfTheOther = new ArrayList<>();
        TenantView awake = new TenantView(changes::add);
        TenantView resting = new TenantView(changesOfTheOther::add);
        Random dice = new Random(seed);
        for (int i = 0; i < EVENTS; i++) {
            Consumer<TenantView> event = event(dice, i);
            event.accept(awake);
            event.accept(resting);
            resting.rest();
            assertThat(resting.rest()).isTrue();
            assertThat(changesOfTheOther).isEqualTo(changes);
            changes.clear();
            changesOfTheOther.clear();
            if (i % 10 == 0) {
                assertThat(answers(resting)).isEqualTo(answers(awake));
            }
        }
    }

    private static Consumer<TenantView> event(Random dice, int version) {
        String site = one(SITES, dice);
        String name = one(NAMES, dice);
        if (dice.nextInt(4) == 0) {
            RoutedDrbdState said =
                    new RoutedDrbdState(
                            site, "site", version, NOON.plusSeconds(version), said(name, dice));
            boolean gone = dice.nextInt(5) == 0;
            return view -> view.applyDrbd(site, name, one(NAMES, version), gone ? null : said);
        }
        // Some facts arrive late.
        ObjectMeta meta = meta(version - dice.nextInt(20), dice);
        ClusterFact fact = fact(meta, dice);
        FactKey key = key(site, fact, name);
        return switch (dice.nextInt(5)) {
            case 0 -> view -> view.apply(key, null);
            case 1 -> view -> view.answered(key, fact);
            case 2 -> view -> view.patched(key, fact);
            default -> view -> view.apply(key, fact);
        };
    }

    private static ClusterFact fact(ObjectMeta meta, Random dice) {
        String other = one(NAMES, dice);
        return switch (dice.nextInt(10)) {
            case 0 ->
                    new VirtualMachineFact(
                            meta,
                            dice.nextBoolean(),
                            null,
                            List.of(other),
                            List.of(),
                            null,
                            new VirtualMachineDefinition(
                                    "d",
                                    List.of(new Need("Secret", "shop", other, null)),
                                    List.of(),
                                    false,
                                    null));
            case 1 ->
                    new PersistentVolumeClaimFact(
                            meta, null, other, "Bound", null, dice.nextBoolean() ? TPM : null);
            case 2 ->
                    new PersistentVolumeFact(
                            meta, "driver", other + "/1", "shop", other, "Bound", null);
            case 3 -> new VolumeAttachmentFact(meta, other, "n1", true);
            case 4 -> new LauncherPodFact(meta, other, "Running", "n1");
            case 6 ->
                    new VirtualMachineInstanceFact(
                            meta, "Running", "n1", true, Map.of("net", other), null, null, true);
            case 7 -> new FenceFact(meta, Map.of(other, "prod/shop.a/1/cluster1"));
            case 8 -> new ConfigurationFact(meta);
            case 5 -> new NodeFact(meta, true, false, dice.nextBoolean() ? List.of() : taints());
            default -> new CustomResourceFact(meta, List.of(), object(), moved(other, dice));
        };
    }

    private static List<String> taints() {
        return List.of("lost-quorum:NoSchedule");
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static ObjectNode moved(String group, Random dice) {
        ObjectNode status = object().put("state", "Completed");
        status.putObject("operation").put("group", "shop/" + group);
        status.putObject("durations").put("StoppingVMs", dice.nextInt(9) + 0.5);
        return status;
    }

    private static FactKey key(String site, ClusterFact fact, String name) {
        return switch (fact) {
            case VirtualMachineFact _ -> key(site, ResourceKind.VIRTUAL_MACHINE, "shop", name);
            case PersistentVolumeClaimFact _ ->
                    key(site, ResourceKind.PERSISTENT_VOLUME_CLAIM, "shop", name);
            case PersistentVolumeFact _ -> key(site, ResourceKind.PERSISTENT_VOLUME, "", name);
            case NodeFact _ -> key(site, ResourceKind.NODE, "", name);
            case CustomResourceFact _ ->
                    key(FactKey.QUORUM, ResourceKind.FAILOVER, "dr-prod", name);
            case VirtualMachineInstanceFact _ ->
                    key(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, "shop", name);
            case FenceFact _ -> key(site, ResourceKind.CONFIG_MAP, "shop", ApiGroups.FENCE);
            case ConfigurationFact _ -> new FactKey(site, "Secret", "shop", name);
            case VolumeAttachmentFact _ -> new FactKey(site, "VolumeAttachment", "", name);
            default -> new FactKey(site, "Pod", "shop", name);
        };
    }

    private static FactKey key(String cluster, ResourceKind kind, String namespace, String name) {
        return new FactKey(cluster, kind.qualified(), namespace, name);
    }

    private static ObjectMeta meta(int version, Random dice) {
        String claim = "prod/shop." + one(NAMES, dice) + "/1/cluster1";
        return new ObjectMeta(
                "u" + version,
                String.valueOf(Math.max(0, version)),
                1,
                NOON,
                null,
                dice.nextBoolean() ? Map.of() : Map.of(ApiGroups.CLAIM, claim));
    }

    private static DrbdResourceState said(String node, Random dice) {
        ConnectionState connection =
                dice.nextBoolean() ? ConnectionState.CONNECTED : ConnectionState.CONNECTING;
        return peer(state(node, "peer"), p -> peer(p, connection, Role.PRIMARY, 0L));
    }

    private static String one(List<String> of, Random dice) {
        return of.get(dice.nextInt(of.size()));
    }

    private static String one(List<String> of, int number) {
        return of.get(number % of.size());
    }

    /** The answers to all queries. */
    private static Map<String, Object> answers(TenantView view) {
        Map<String, Object> answers = new TreeMap<>();
        for (String name : NAMES) {
            answers.put("drbd " + name, List.copyOf(view.drbd(name)));
            answers.put("claimed " + name, view.claimed("prod/shop." + name, "shop"));
            answers.put("moves " + name, view.pastMoves(new GroupId("shop", name)));
            for (String site : SITES) {
                String what = " " + site + " " + name;
                answers.put("volume" + what, view.volumesFor(site, "shop", name));
                answers.put("launchers" + what, view.launchers(site, "shop", name));
                answers.put("users" + what, view.users(site, "shop", name));
                answers.put(
                        "needing" + what, view.needing(new FactKey(site, "Secret", "shop", name)));
                answers.put("neighbour" + what, view.neighbour(site, name, "shop", List.of("a")));
                answers.put("attached" + what, view.attached(site, name));
            }
        }
        for (String site : SITES) {
            answers.put("VMs " + site, view.shelf(site, ResourceKind.VIRTUAL_MACHINE, "shop"));
            answers.put(
                    "guests " + site,
                    view.shelf(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, "shop"));
            answers.put("fence " + site, view.shelf(site, ResourceKind.CONFIG_MAP, "shop"));
            answers.put("namespaces " + site, view.namespaces(site, ResourceKind.VIRTUAL_MACHINE));
            answers.put("state disks " + site, view.stateDisks(site, "shop", TPM));
            answers.put("taints " + site, view.hasTaints(site, Set.of("lost-quorum")));
            answers.put(
                    "cuts " + site,
                    view.drbdOf(site).stream()
                            .map(said -> view.cutSince(said, said.state().peers().getFirst()))
                            .toList());
        }
        return answers;
    }
}
