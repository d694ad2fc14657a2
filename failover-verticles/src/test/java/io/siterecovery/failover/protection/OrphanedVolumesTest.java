package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrphanedVolumesTest {

  /** Columns: whether a request created it, its generation, its spec, and the result. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | 1 | {"role": "Primary", "sourcePVC": "data"}    | true
          true  | 1 | {"role": "Secondary"}                       | true
          false | 1 | {"role": "Primary", "sourcePVC": "data"}    | false
          true  | 2 | {"role": "Secondary"}                       | false
          true  | 1 | {"role": "Primary"}                         | false
          true  | 1 | {"role": "Secondary", "cutover": true}      | false
          true  | 1 | {"role": "Secondary", "backingPVC": "data"} | false
          """)
  void only_a_volume_that_was_never_used_may_be_deleted(
      boolean ours, long generation, String spec, boolean deletable)
      throws JsonProcessingException {
    Map<String, String> annotations = ours ? Map.of(ApiGroups.ORIGIN_UID, "gone") : Map.of();
    CustomResourceFact volume =
        new CustomResourceFact(
            new ObjectMeta("uid", "1", generation, Instant.EPOCH, null, annotations),
            List.of(),
            (ObjectNode) ResourceJson.mapper().readTree(spec),
            JsonNodeFactory.instance.objectNode());
    assertThat(OrphanedVolumes.isOursAndUnused(volume)).isEqualTo(deletable);
  }

  /** An API server that is starting returns 404 for the whole kind. */
  @ParameterizedTest
  @CsvSource({"404 page not found, true", "drbdvolumes \"data\" not found, false"})
  void a_deletion_is_retried_unless_the_volume_is_gone(String message, boolean retried) {
    TenantView view = new TenantView(_ -> {});
    var notFound = new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, message);
    KubernetesApi cluster =
        SampleServices.answering(
            KubernetesApi.class,
            (method, _) ->
                method.equals("list")
                    ? Future.succeededFuture(List.of())
                    : Future.failedFuture(notFound));
    var services =
        SampleServices.of(view, cluster, new Decisions.Core(), new ManualTime(Instant.EPOCH));
    Ports ports = services.ports();
    FactKey key = new FactKey("west", ResourceKind.DRBD_VOLUME.qualified(), "shop", "data");
    view.apply(
        key,
        new CustomResourceFact(
            new ObjectMeta(
                "uid", "1", 1, Instant.EPOCH, null, Map.of(ApiGroups.ORIGIN_UID, "gone")),
            List.of(),
            JsonNodeFactory.instance.objectNode().put("role", "Secondary"),
            JsonNodeFactory.instance.objectNode()));
    var writes =
        new VolumeWrites(ports, view, new ProtectionObserver(ports, view, services.views()));

    Throwable failure =
        catchThrowable(
            new OrphanedVolumes(ports, view, new RequestList(ports, view), writes)::delete);

    assertThat(view.get(key).isPresent()).isEqualTo(retried);
    assertThat(failure).isEqualTo(retried ? notFound : null);
  }
}
