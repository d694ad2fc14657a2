package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class PermissionCheckTest {

  @Test
  void the_role_of_an_earlier_release_without_csi_nodes_is_only_a_warning() {
    Finding finding =
        PermissionCheck.evaluate(
            List.of(new RequiredPermission("storage.k8s.io", "csinodes", "list", "")));

    assertThat(finding.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(finding.message()).contains("CSI driver", "apply rbac-workload.yaml");
  }

  @Test
  void the_role_of_an_earlier_release_that_cannot_list_events_is_only_a_warning() {
    assertThat(
            PermissionCheck.evaluate(List.of(new RequiredPermission("", "events", "list", "")))
                .outcome())
        .isEqualTo(Outcome.WARNING);
  }
}
