package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.group.membership.GroupParser;
import io.siterecovery.failover.core.group.membership.GroupParser.ParsedGroup;
import io.siterecovery.failover.core.group.membership.GroupResolver;
import io.siterecovery.failover.core.group.membership.GroupResolver.ClusterState;
import io.siterecovery.failover.core.group.membership.ResolvedGroup;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.Member;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each cluster's cell names the VM that its object lists, followed by traits of the object and the
 * cluster. All copies were last synced when the group listed VM "a".
 */
class GroupResolverTest {
  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final ClusterId EAST = new ClusterId("east");
  private static final ClusterId WEST = new ClusterId("west");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # quorum   | east            | west           | owner   | source            | roles
          -          | -               | -              | none    | Absent            | - -
          -          | a               | -              | none    | Original east a   | ORIGINAL -
          -          | a copy          | a              | east    | Original west a   | COPY ORIGINAL
          # Edits of the original, of the copy, and of both.
          -          | b               | a copy         | east    | Original east b   | ORIGINAL COPY
          -          | a lost          | b copy         | west    | Original east b   | ORIGINAL COPY
          -          | c               | b copy         | east    | Original east b   | ORIGINAL COPY
          -          | c               | b copy adopt   | east    | Original east c   | ORIGINAL COPY
          a          | a copy          | b copy         | west    | Original quorum a | COPY COPY
          a          | b               | -              | east    | Original quorum a | ORIGINAL -
          # Two originals.
          -          | a               | b              | west    | Original east a   | ORIGINAL ORIGINAL
          -          | a lost          | b              | west    | Original east b   | ORIGINAL DEMOTED
          -          | a former        | b              | east    | Original west b   | DEMOTED ORIGINAL
          -          | a former        | b former       | east    | Original east a   | ORIGINAL ORIGINAL
          # The original is gone.
          -          | -               | a copy         | east    | Absent            | - COPY
          -          | -               | a copy         | west    | Original west a   | - PROMOTED
          -          | -               | a copy         | moving  | Original west a   | - PROMOTED
          -          | -               | a copy         | none    | Original west a   | - PROMOTED
          -          | - new           | a copy         | east    | Original west a   | - PROMOTED
          -          | -               | a copy clone   | east    | Original west a   | - PROMOTED
          -          | - unlisted      | a copy         | west    | Absent            | - COPY
          - unlisted | -               | a copy         | west    | Absent            | - COPY
          -          | - lost unlisted | a copy         | east    | StandIn east a    | - COPY
          -          | -               | a copy quorum  | west    | Absent            | - COPY
          - new      | -               | a copy quorum  | west    | AwaitsRestore     | - COPY
          # Invalid objects.
          -          | b invalid       | a copy         | east    | StandIn east a    | - COPY
          -          | a               | b copy invalid | east    | Original east a   | ORIGINAL -
          -          | b invalid       | -              | east    | Invalid           | - -
          c invalid  | a copy quorum   | b copy quorum  | east    | StandIn quorum a  | COPY COPY
          c invalid  | -               | a copy         | east    | Invalid           | - COPY
          # The original was recreated or restored. Only a stray leaves it a VM in this namespace.
          c stray    | -               | a copy quorum old | east | StandIn quorum a  | - COPY
          c stray    | -               | a copy old        | east | Invalid           | - COPY
          c invalid  | -               | a copy quorum old | east | Invalid           | - COPY
          # The deployment releases the group.
          -          | a               | a copy         | leaving | Absent            | - COPY
          a          | a copy          | a copy clone   | leaving | Absent            | COPY -
          """)
  void resolves_the_spec_and_the_roles(
      String quorum, String east, String west, String owner, String source, String roles) {
    ResolvedGroup resolved =
        new GroupResolver(
                GROUP,
                owner(owner),
                owner.equals("leaving"),
                cluster("quorum", quorum),
                cluster("east", east),
                cluster("west", west))
            .resolve();

    String definition = resolved.definition().map(GroupResolverTest::describe).orElse("");
    assertThat(resolved.source().getClass().getSimpleName() + definition).isEqualTo(source);
    assertThat(role(resolved, EAST) + " " + role(resolved, WEST)).isEqualTo(roles);
  }

  @Test
  void a_definition_is_dated_by_the_clock_of_the_control_plane() {
    ParsedGroup object = object("east", "a");
    ReachabilityFact ahead =
        new ReachabilityFact(true, true, Instant.EPOCH, "east", "", null, 600L);
    ClusterState east = new ClusterState("east", Optional.of(ahead), Optional.of(object));

    Definition definition =
        new GroupResolver(
                GROUP, owner("east"), false, cluster("quorum", "-"), east, cluster("west", "-"))
            .resolve()
            .definition()
            .orElseThrow();

    assertThat(definition.meta().createdAt())
        .isEqualTo(object.object().orElseThrow().meta().createdAt().minusSeconds(600));
  }

  private static String describe(Definition definition) {
    return " %s %s"
        .formatted(
            definition.at().map(ClusterId::name).orElse("quorum"),
            definition.spec().virtualMachines().getFirst().name());
  }

  private static String role(ResolvedGroup resolved, ClusterId site) {
    Copy object = resolved.objects().get(site);
    return object == null ? "-" : object.role().name();
  }

  private static Owner owner(String cell) {
    return switch (cell) {
      case "none" -> new Owner.Unclaimed();
      case "moving" -> new Owner.Moving(EAST, WEST);
      case "west" -> new Owner.At(WEST);
      default -> new Owner.At(EAST);
    };
  }

  private static ClusterState cluster(String name, String cell) {
    ReachabilityFact reachability =
        new ReachabilityFact(
            !cell.contains("lost"),
            !cell.contains("unlisted"),
            Instant.EPOCH,
            cell.contains("new") ? "replacement" : name,
            "");
    return new ClusterState(
        name,
        Optional.of(reachability),
        cell.startsWith("-") ? Optional.empty() : Optional.of(object(name, cell)));
  }

  private static ParsedGroup object(String cluster, String cell) {
    Map<String, String> annotations = new HashMap<>();
    annotations.put(ApiGroups.ADOPT, String.valueOf(cell.contains("adopt")));
    if (cell.contains("copy") || cell.contains("former")) {
      annotations.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(spec("a", "shop")));
      annotations.put(ApiGroups.SEAL, cell.contains("clone") ? "another" : cluster);
    }
    if (cell.contains("copy")) {
      boolean ofQuorum = cell.contains("quorum");
      String original = ofQuorum ? "quorum" : "east";
      annotations.put(ApiGroups.COPY_OF, cell.contains("old") ? "deleted" : original);
      annotations.put(ApiGroups.COPIED_FROM, ofQuorum ? "quorum/quorum" : "east");
    }
    ProtectionGroupSpec spec =
        cell.contains("stray")
            ? spec(cell.substring(0, 1), "shop", "foreign")
            : spec(cell.substring(0, 1), cell.contains("invalid") ? "foreign" : "shop");
    CustomResourceFact fact =
        new CustomResourceFact(
            GroupScene.meta(cluster, annotations),
            List.of(),
            ResourceJson.write(spec),
            ResourceJson.write(GroupScene.NO_STATUS));
    return new GroupParser("dr-prod", "shop"::equals)
        .parse(fact, cluster.equals("quorum") ? null : "shop");
  }

  private static ProtectionGroupSpec spec(String vm, String... namespaces) {
    return new ProtectionGroupSpec(
        Stream.of(namespaces).map(in -> new Member(vm, in, null, null)).toList(),
        "running",
        null,
        null,
        null,
        null);
  }
}
