package io.siterecovery.failover.core.definition;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The quota that a namespace has left for VMs. Kubernetes refuses the pod of a VM that exceeds it,
 * so the VM would not start there.
 */
public record RemainingQuota(List<Bound> bounds) {

    /**
     * The quota resource that limits the number of VMs. Memory is in bytes and CPU in millicores.
     */
    public static final String VMS = "pods";

    /**
     * @param from for users, such as {@code ResourceQuota compute of shop on west}
     * @param resource as in the sizes of VMs, or {@link #VMS}
     * @param left 0 also if more is used than a quota allows since it was changed
     * @param each whether the limit applies to each VM rather than to their sum
     */
    public record Bound(String from, String resource, long left, boolean each) {

        public Bound {
            left = Math.max(0, left);
        }

        private String shown(long amount) {
            return switch (resource) {
                case "memory" -> (amount >> 20) + " MiB of memory";
                case "cpu" -> amount + "m of CPU";
                case VMS -> amount + " pods";
                default -> amount + " of " + resource;
            };
        }
    }

    public RemainingQuota {
        bounds = List.copyOf(bounds);
    }

    /**
     * @param sizes what each VM takes at least, by its name
     */
    public List<String> exceededBy(Map<String, Map<String, Long>> sizes) {
        return exceededBy("the group's VMs", sizes);
    }

    /**
     * @param vms what the messages call the VMs together
     */
    public List<String> exceededBy(String vms, Map<String, Map<String, Long>> sizes) {
        List<String> exceeded = new ArrayList<>();
        for (Bound bound : bounds) {
            long all = 0;
            for (Map.Entry<String, Map<String, Long>> vm : sizes.entrySet()) {
                long needed =
                        bound.resource().equals(VMS)
                                ? 1
                                : vm.getValue().getOrDefault(bound.resource(), 0L);
                all += needed;
                if (bound.each() && needed > bound.left()) {
                    exceeded.add(
                            "VM %s needs %s, but %s allows only %s"
                                    .formatted(
                                            vm.getKey(),
                                            bound.shown(needed),
                                            bound.from(),
                                            bound.shown(bound.left())));
                }
            }
            if (!bound.each() && all > bound.left()) {
                exceeded.add(
                        "%s need %s, but %s has only %s available"
                                .formatted(
                                        vms,
                                        bound.shown(all),
                                        bound.from(),
                                        bound.shown(bound.left())));
            }
        }
        return exceeded;
    }
}
