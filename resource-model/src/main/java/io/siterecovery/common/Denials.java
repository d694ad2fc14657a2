package io.siterecovery.common;

import java.util.regex.Pattern;

/** Tells the causes of an HTTP 403 apart, because no role helps against a quota or a policy. */
public final class Denials {

  /** How an API server words the refusal of an admission plugin, a policy or a webhook. */
  private static final Pattern ADMISSION = Pattern.compile(" is forbidden: |denied (the )?request");

  /** How RBAC words its own, which also begin with "is forbidden". */
  private static final Pattern AUTHORIZATION =
      Pattern.compile(" is forbidden: [Uu]ser \".*\" (cannot |.*is attempting to grant)");

  /** Whether the user had the permission, and the request was refused for its content. */
  public static boolean isByAdmission(String message) {
    return ADMISSION.matcher(message).find() && !AUTHORIZATION.matcher(message).find();
  }

  private Denials() {}
}
