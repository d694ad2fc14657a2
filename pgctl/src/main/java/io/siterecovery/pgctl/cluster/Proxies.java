package io.siterecovery.pgctl.cluster;

import io.siterecovery.model.definition.AddressRange;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Selects the proxy for a server from the kubeconfig or the environment, as kubectl does. */
final class Proxies {

  private static final int DEFAULT_PORT = 8080;

  static Proxy of(URI target, @Nullable String own, Map<String, String> environment) {
    String address = own;
    if (address == null || address.isEmpty()) {
      String variable = "https".equals(target.getScheme()) ? "HTTPS_PROXY" : "HTTP_PROXY";
      address = value(environment, variable);
      if (address == null || excepted(target.getHost(), value(environment, "NO_PROXY"))) {
        return Proxy.NO_PROXY;
      }
    }
    URI proxy = Addresses.proxy(address.strip()).orElse(null);
    if (proxy == null) {
      throw Failure.configuration(
          "the proxy %s in HTTPS_PROXY or HTTP_PROXY must have the form http://<host>[:<port>]"
              .formatted(Addresses.quoted(address)));
    }
    return new Proxy(
        proxy.getScheme().startsWith("socks") ? Proxy.Type.SOCKS : Proxy.Type.HTTP,
        InetSocketAddress.createUnresolved(
            proxy.getHost(), proxy.getPort() > 0 ? proxy.getPort() : DEFAULT_PORT));
  }

  private static @Nullable String value(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, environment.get(name.toLowerCase(Locale.ROOT)));
    return value == null || value.isBlank() ? null : value;
  }

  private static boolean excepted(String host, @Nullable String exceptions) {
    if (host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]")) {
      return true;
    }
    if (exceptions == null) {
      return false;
    }
    for (String exception : exceptions.split(",", -1)) {
      String name = exception.strip();
      if (name.equals("*")
          || host.equals(name)
          || (!name.isEmpty() && host.endsWith(name.startsWith(".") ? name : "." + name))
          || (name.contains("/")
              && AddressRange.parse(name).filter(range -> range.contains(host)).isPresent())) {
        return true;
      }
    }
    return false;
  }

  private Proxies() {}
}
