package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ObservedRequestTest {

  private static final String SPEC =
      "{'vmName': 'db', 'vmNamespace': 'shop', 'sourceCluster': 'east'}";
  private static final String BEGUN =
      "{'phase': 'Protected', 'disks': [{'claim': 'db-data', 'volume': 'db-data'}]}";

  /** Velero gives objects new uids and, unless it is told otherwise, no status. */
  @Test
  void a_request_from_a_backup_knows_whether_its_status_came_back() throws Exception {
    assertThat(request("uid-1", "{}").hasLostItsStatus()).isFalse();
    assertThat(request("uid-2", "{}").hasLostItsStatus()).isTrue();
    assertThat(request("uid-2", BEGUN).hasLostItsStatus()).isFalse();
  }

  private static ObservedRequest request(String uid, String status) throws Exception {
    Map<String, String> marks = Map.of(ApiGroups.TAKEN_ON, "uid-1");
    ObjectMeta meta = new ObjectMeta(uid, "1", 1, Instant.EPOCH, null, marks);
    ObjectMapper json = new ObjectMapper();
    return ObservedRequest.of(
        new TypedResource<>(
            TypedKind.PROTECTION_REQUEST,
            new ObjectRef("quorum", ResourceKind.PROTECTION_REQUEST, "dr-prod", "db"),
            new CustomResourceFact(
                meta,
                List.of(),
                json.readTree(SPEC.replace('\'', '"')),
                json.readTree(status.replace('\'', '"')))));
  }
}
