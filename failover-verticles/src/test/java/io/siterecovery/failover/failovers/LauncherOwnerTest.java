package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.platform.KubernetesJson;
import java.util.Set;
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'labels':{'kubevirt.io':'virt-launcher','vmi.kubevirt.io/id':'vm'}}|false",
        "{'labels':{'kubevirt.io':'virt-launcher','vmi.kubevirt.io/id':'twin'}}|true",
        "{'labels':{'kubevirt.io':'hotplug-disk'}}|false",
        "{'deletionTimestamp':'2026-01-01T00:00:00Z'}|false",
        "{'labels':{'vmi.kubevirt.io/id':'vm'}}|true"
      })
  void the_pods_that_end_with_a_vm_are_told_from_others(String metadata, boolean stays)
      throws Exception {
    String pod = "{'metadata':" + metadata + "}";
    assertThat(
            RunningVms.outlasts(
                KubernetesJson.mapper().readTree(pod.replace('\'', '"')), Set.of("vm")))
        .isEqualTo(stays);
  }
}
