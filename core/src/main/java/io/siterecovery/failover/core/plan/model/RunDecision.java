package io.siterecovery.failover.core.plan.model;

import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryRunStatus;
import java.util.List;
import java.util.Map;

/**
 * The next status of a run. It is stored first; then its effects are carried out.
 *
 * @param decisionStatuses the status of each RecoveryDecision that was read, by name
 */
public record RunDecision(
    RecoveryRunStatus next,
    List<RunEffect> effects,
    Map<String, RecoveryDecisionStatus> decisionStatuses) {}
