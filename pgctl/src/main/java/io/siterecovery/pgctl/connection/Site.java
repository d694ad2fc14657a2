package io.siterecovery.pgctl.connection;

import io.siterecovery.pgctl.cluster.ApiServer;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in pgctl's configuration, and its role in the deployment. The client is created on
 * first use.
 */
public final class Site {

  /** The role of a cluster in a deployment. */
  public enum Role {
    PRIMARY,
    DR,
    QUORUM,
    /** A cluster selected by a kubeconfig alone, whose role is unknown. */
    GIVEN;

    public String value() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** The role as it is written in sentences. */
    public String title() {
      return this == DR ? "DR" : value();
    }
  }

  private final Role role;
  private final String name;
  private final Supplier<ApiServer> connect;
  private @Nullable ApiServer api;

  public Site(Role role, String name, Supplier<ApiServer> connect) {
    this.role = role;
    this.name = name;
    this.connect = connect;
  }

  public Role role() {
    return role;
  }

  public String name() {
    return name;
  }

  /** True if the argument is this cluster's name or role. */
  public boolean isCalled(String argument) {
    return name.equals(argument)
        || role.value().equals(argument)
        || (role.value() + "-cluster").equals(argument);
  }

  /** True if VMs run here. */
  public boolean hasWorkloads() {
    return role != Role.QUORUM;
  }

  public synchronized ApiServer api() {
    if (api == null) {
      api = connect.get();
    }
    return api;
  }
}
