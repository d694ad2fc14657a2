package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.events.cluster.PodSize;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LauncherSizeTest {

  private static final YAMLMapper YAML = new YAMLMapper();

  /** Memory is in MiB. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{memory: {guest: 2Gi}} | 2340 | 100 | |",
        "{memory: {guest: 2Gi}, cpu: {sockets: 2, cores: 2}} | 2364 | 400 | |",
        "{memory: {guest: 4Gi}, resources: {requests: {memory: 2Gi, cpu: 1500m}}} | 2348 | 1500 | |",
        "{resources: {limits: {memory: 2Gi, cpu: 1}}} | 2340 | 1000 | 2340 | 1000",
        "{memory: {guest: 2Gi}, resources: {overcommitGuestOverhead: true}} | 2048 | 100 | |",
        "{memory: {guest: 2Gi, hugepages: {pageSize: 2Mi}}} | 292 | 100 | |",
        "{memory: {guest: 2Gi}, devices: {gpus: [{deviceName: a/b}]}} | 3364 | 100 | |",
        "{memory: {guest: 2Gi}, devices: {tpm: {}, autoattachGraphicsDevice: false}} | 2361 | 100 | |",
        "{memory: {guest: 2Gi}, cpu: {cores: 2, dedicatedCpuPlacement: true}} | 2448 | 2000 | 2448 | 2000"
      })
  void the_estimate_follows_kubevirt(
      String domain, long memory, long cpu, @Nullable Long memoryLimit, @Nullable Long cpuLimit)
      throws Exception {
    assertThat(LauncherSize.estimate(new Tree(YAML.readValue(domain, Map.class))))
        .isEqualTo(
            new PodSize(
                memory << 20, cpu, memoryLimit == null ? null : memoryLimit << 20, cpuLimit));
  }

  @Test
  void a_pod_is_measured_and_a_vm_without_memory_is_not_estimated() throws Exception {
    String pod = "containers: [{resources: {requests: {memory: 1Mi, cpu: 2}, limits: {cpu: 3}}}]";
    assertThat(Objects.requireNonNull(LauncherSize.of(YAML.readTree(pod))))
        .isEqualTo(new PodSize(1 << 20, 2000, null, 3000L));
    assertThat(LauncherSize.estimate(new Tree(Map.of()))).isNull();
  }
}
