package io.siterecovery.model.crd;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Patterns and lengths of Kubernetes names. The lengths also limit the cost of our CEL rules. */
public final class Names {

  /** The form of times such as 2h or 1h30m. */
  public static final String TIME_RULE =
      "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')";

  public static final String SUBDOMAIN =
      "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";
  public static final int SUBDOMAIN_LENGTH = 253;
  public static final String LABEL = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$";
  public static final int LABEL_LENGTH = 63;

  /** {@code <prefix>/<name>}, the prefix optional: keys of labels, annotations and taints. */
  public static final String QUALIFIED =
      "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$";

  public static final int QUALIFIED_LENGTH = 317;

  /** Limit for names that become part of {@code <cluster>.<namespace>.<name>} (253 characters). */
  public static final int OWN_NAME_LENGTH = 120;

  /** Maximum number of VMs in a group. */
  public static final int MEMBERS = 256;

  /** The value of an enum constant in a resource: {@code ROLLED_BACK} is {@code RolledBack}. */
  public static String camelCase(Enum<?> constant) {
    return Stream.of(constant.name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }

  private Names() {}
}
