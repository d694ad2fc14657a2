package io.siterecovery.events.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The requests and limits of a launcher pod, which include KubeVirt's overhead.
 *
 * @param memory requested bytes
 * @param cpu requested millicores
 * @param memoryLimit in bytes; absent if the pod has none
 * @param cpuLimit in millicores; absent if the pod has none
 */
public record PodSize(long memory, long cpu, @Nullable Long memoryLimit, @Nullable Long cpuLimit) {}
