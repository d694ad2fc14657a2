package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.platform.KubernetesJson;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LauncherOwnerTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'annotations':{'kubevirt.io/domain':'vm'},'labels':{'vm.kubevirt.io/name':'host'}}|vm",
        "{'labels':{'vmi.kubevirt.io/id':'vm','vm.kubevirt.io/name':'host'}}|vm",
        "{'labels':{'vm.kubevirt.io/name':'vm'}}|vm",
        "{}|``"
      })
  void a_launcher_pod_belongs_to_its_vm_also_if_the_guest_has_another_hostname(
      String metadata, String vm) throws Exception {
    String pod = "{'metadata':" + metadata + "}";
    assertThat(RunningVms.vmOf(KubernetesJson.mapper().readTree(pod.replace('\'', '"'))))
        .isEqualTo(vm);
  }
}
