package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.Member;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.VmSelector;
import io.siterecovery.platform.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds ProtectionGroups whose members cannot be determined. The error is reported in their status,
 * and no other action is taken.
 */
public final class InvalidGroups {

    /**
     * @param cluster empty for {@code dr-<d>}
     * @param why the validation errors, each with its field path
     */
    public record InvalidGroup(
            Optional<ClusterId> cluster,
            String namespace,
            String name,
            CustomResourceFact object,
            String why) {}

    private final TenantView view;
    private final Tenant tenant;
    private final ParsedResourceCache parsed = new ParsedResourceCache();

    public InvalidGroups(TenantView view, Tenant tenant) {
        this.view = view;
        this.tenant = tenant;
    }

    /** Discards parsed objects. */
    public void dropCaches() {
        parsed.forget();
    }

    public List<InvalidGroup> all() {
        List<InvalidGroup> found = new ArrayList<>();
        for (String site : List.of(tenant.primary(), tenant.dr())) {
            for (String namespace : view.namespaces(site, ResourceKind.PROTECTION_GROUP)) {
                collect(site, Optional.of(new ClusterId(site)), namespace, found);
            }
        }
        collect(FactKey.QUORUM, Optional.empty(), tenant.namespace(), found);
        return found;
    }

    private void collect(
            String cluster, Optional<ClusterId> site, String namespace, List<InvalidGroup> found) {
        String own = site.isEmpty() ? null : namespace;
        for (var entry : view.list(cluster, ResourceKind.PROTECTION_GROUP, namespace).entrySet()) {
            if (entry.getValue() instanceof CustomResourceFact object) {
                String why = parsed.of(object, read -> fault(read, own, tenant));
                if (!why.isEmpty()) {
                    found.add(new InvalidGroup(site, namespace, entry.getKey(), object, why));
                }
            }
        }
    }

    /**
     * The validation errors in an object, each with its field path; empty if it is valid.
     *
     * @param own namespace of the group's object on a workload cluster; null in {@code dr-<d>}
     */
    static String fault(CustomResourceFact object, @Nullable String own, Tenant tenant) {
        try {
            return fault(
                    ResourceJson.read("spec", object.spec(), ProtectionGroupSpec.class),
                    own,
                    tenant);
        } catch (MalformedResource malformed) {
            return String.valueOf(malformed.getMessage());
        }
    }

    static String fault(ProtectionGroupSpec spec, @Nullable String own, Tenant tenant) {
        List<String> faults = new ArrayList<>();
        List<Member> members = spec.virtualMachines();
        VmSelector selector = spec.selector();
        String selected = selector == null ? null : selector.namespace();
        if (members.isEmpty() && selector == null) {
            faults.add("spec.virtualMachines: must list at least one VM");
        } else if (members.isEmpty()) {
            faults.add(
                    own == null && selected == null
                            ? "spec.selector.namespace: is required for a group defined in "
                                    + tenant.namespace()
                            : "spec.selector: no VM has joined the group yet");
        }
        if (selected != null
                && (own != null ? !selected.equals(own) : !tenant.ownsNamespace(selected))) {
            faults.add(
                    "spec.selector.namespace: "
                            + selected
                            + (own != null
                                    ? " is not the namespace of the group"
                                    : " does not belong to this deployment"));
        }
        String first = own == null ? selected : own;
        for (int i = 0; i < members.size(); i++) {
            String path = "spec.virtualMachines[" + i + "].namespace: ";
            String namespace = members.get(i).namespace();
            if (namespace == null && own == null) {
                faults.add(path + "is required for a group defined in " + tenant.namespace());
            } else if (namespace != null && first != null && !namespace.equals(first)) {
                faults.add(
                        path
                                + "is "
                                + namespace
                                + ", but all VMs of the group must be in "
                                + first);
            } else if (namespace != null && !tenant.ownsNamespace(namespace)) {
                faults.add(path + namespace + " does not belong to this deployment");
            }
            first = first == null ? namespace : first;
        }
        return String.join("; ", faults);
    }
}
