package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.siterecovery.platform.KubernetesJson;
import org.junit.jupiter.api.Test;

class FieldManagerLookupTest {

  @Test
  void names_the_program_that_wrote_force_and_not_the_last_writer() throws Exception {
    assertThat(whoForced("{\"f:spec\": {\"f:force\": {}}}")).isEqualTo("kubectl-create");
    assertThat(whoForced("{\"f:spec\": {\"f:reason\": {}}}")).isEqualTo("nobody");
  }

  private static String whoForced(String fields) throws JsonProcessingException {
    String object =
        """
        {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "Failover",
         "metadata": {"name": "fo", "managedFields": [
           {"manager": "site-recovery", "operation": "Update", "fieldsType": "FieldsV1",
            "fieldsV1": {"f:status": {"f:phase": {}}}},
           {"manager": "kubectl-create", "operation": "Update", "fieldsType": "FieldsV1",
            "fieldsV1": %s}]}}
        """
            .formatted(fields);
    return FieldManagerLookup.managerOfForce(
            KubernetesJson.object(KubernetesJson.mapper().readTree(object)))
        .orElse("nobody");
  }
}
