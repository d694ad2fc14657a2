package io.siterecovery.tenants.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tenants.core.TenantPolicy;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentValidationTest {

  private final ObjectNode zone = yaml("spec: {primary: {name: east}, dr: {name: west}}");
  private final ObjectNode namespace = yaml("metadata: {name: dr-prod}");

  DeploymentValidationTest() throws IOException {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          limits         | {"groups": 5           | annotation siterecovery.trilio.io/limits is not JSON
          limits         | groups=5               | is not JSON
          limits         | ''                     | is not JSON
          limits         | 5                      | limits is 5; it must be an object
          limits         | {"group": 5}           | limits.group is an unknown field; valid fields are groups
          limits         | {"groups": "5"}        | limits.groups is "5"; it must be an integer
          limits         | {"failoversAtOnce": 0} | the minimum is 1
          protocol       | B                      | protocol is "B"; it must be one of C, A
          platform-site  | yes                    | platform-site is not JSON
          platform-site  | true                   | namespaces must list those of the VMs
          allowed-cidrs  | 10.0.0.0/8, all        | allowedCidrs[1] is "all"
          allowed-cidrs  | 10.0.0.0/33            | 10.0.0.0/33
          replaced-sites | {                      | annotation siterecovery.trilio.io/replaced-sites
          """)
  void an_invalid_annotation_is_named(String key, String value, String message) {
    namespace.withObject("/metadata/annotations").put(ApiGroups.PREFIX + key, value);
    assertThat(DeploymentValidation.fault(zone, namespace).orElseThrow())
        .contains(message, "Namespace dr-prod");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          namespaces: [shop, kube-system] | the namespace kube-system belongs to Kubernetes
          dr: {name: quorum}              | the name quorum is reserved
          storageClassMappings: [{primaryStorageClass: Fast SSD, drStorageClass: b}] | primaryStorageClass is "Fast SSD"
          """)
  void an_invalid_field_of_the_zone_is_named(String field, String message) throws IOException {
    zone.withObject("/spec").setAll(yaml(field));
    assertThat(DeploymentValidation.fault(zone, namespace).orElseThrow()).contains(message);
  }

  @Test
  void what_the_api_stores_is_valid() throws IOException {
    assertThat(DeploymentValidation.fault(zone, namespace)).isEmpty();

    new TenantPolicy("dedicated", "A", List.of("10.0.0.0/8", "fd00::/8"), Limits.DEFAULTS, true)
        .annotations()
        .forEach(namespace.withObject("/metadata/annotations")::put);
    zone.withObject("/spec").setAll(yaml("{namespaces: [shop], linstor: {testSpacePercent: 5}}"));
    assertThat(DeploymentValidation.fault(zone, namespace)).isEmpty();
  }

  @Test
  void a_change_of_the_policy_writes_only_its_fields_and_can_withdraw_them() throws IOException {
    assertThat(TenantPolicy.DEFAULT.patch(List.of("platformSite", "allowedCidrs")))
        .isEqualTo(
            yaml(
                "metadata: {annotations: {%s: null, %s: null}}"
                    .formatted(ApiGroups.PLATFORM_SITE, ApiGroups.ALLOWED_CIDRS)));
  }

  private static ObjectNode yaml(String text) throws IOException {
    return (ObjectNode) new YAMLMapper().readTree(text);
  }
}
