package io.siterecovery.pgctl.cluster;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;

/** Parses the server and proxy addresses that users enter. */
public final class Addresses {

  public static final String RULE = "must have the form https://<host>[:<port>]";

  private static final int MAX_PORT = 65_535;

  /** The address without a trailing slash; as in kubectl, the scheme defaults to https. */
  public static Optional<URI> server(String text) {
    return parse(text, "https").filter(uri -> uri.getScheme().matches("https?"));
  }

  static Optional<URI> proxy(String text) {
    return parse(text, "http");
  }

  /** Quotes an invalid address for a message, without a password or a query. */
  public static String quoted(String text) {
    int scheme = text.indexOf("://");
    int user = text.lastIndexOf('@');
    String shown =
        user < 0
            ? text
            : text.substring(0, scheme < 0 || scheme > user ? 0 : scheme + 3)
                + "…"
                + text.substring(user);
    return Failure.quoted(shown.replaceFirst("(?s)\\?.*", "?…"));
  }

  private static Optional<URI> parse(String text, String defaultScheme) {
    int colon = text.indexOf("://");
    String address =
        colon < 0
            ? defaultScheme + "://" + text
            : text.substring(0, colon).toLowerCase(Locale.ROOT) + text.substring(colon);
    try {
      URI uri = new URI(address.replaceFirst("(?<!/)/++$", ""));
      return uri.getScheme() == null
              || uri.getHost() == null
              || uri.getPort() > MAX_PORT
              || uri.getRawQuery() != null
              || uri.getRawFragment() != null
          ? Optional.empty()
          : Optional.of(uri);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private Addresses() {}
}
