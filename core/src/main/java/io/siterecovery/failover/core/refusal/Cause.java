package io.siterecovery.failover.core.refusal;

import java.util.List;

/** Why a failover was refused or has failed, with the facts that its message needs. */
public sealed interface Cause
    permits RequestCause,
        ReadinessCause,
        EmergencyCause,
        ReprotectCause,
        FailureCause,
        OutageCause,
        Cause.Several,
        Cause.Text {

  /** Causes that apply together. The first one determines the reason. */
  record Several(List<Cause> causes) implements Cause {}

  /** A cause that exists only as text, because it was read from a status or a condition. */
  record Text(String reason, String summary, String next, List<String> details) implements Cause {}
}
