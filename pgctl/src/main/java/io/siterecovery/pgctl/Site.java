package io.siterecovery.pgctl;

import io.siterecovery.pgctl.cluster.ApiServer;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in pgctl's configuration, and its role in the deployment. It connects at the first
 * request.
 */
final class Site {

    /** Parts of a cluster. */
    enum Role {
        PRIMARY,
        DR,
        QUORUM,
        /** The only cluster of a kubeconfig, which may have any role. */
        GIVEN;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** As the product's pages write it. */
        String title() {
            return this == DR ? "DR" : word();
        }
    }

    private final Role role;
    private final String name;
    private final Supplier<ApiServer> connect;
    private @Nullable ApiServer api;

    Site(Role role, String name, Supplier<ApiServer> connect) {
        this.role = role;
        this.name = name;
        this.connect = connect;
    }

    Role role() {
        return role;
    }

    String name() {
        return name;
    }

    /** True if a user's word means this cluster: its name or its role. */
    boolean isCalled(String word) {
        return name.equals(word)
                || role.word().equals(word)
                || (role.word() + "-cluster").equals(word);
    }

    /** True if VMs run here. */
    boolean hasWorkloads() {
        return role != Role.QUORUM;
    }

    synchronized ApiServer api() {
        if (api == null) {
            api = connect.get();
        }
        return api;
    }
}
