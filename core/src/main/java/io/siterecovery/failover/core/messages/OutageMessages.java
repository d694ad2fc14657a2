package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.OutageCause;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.model.FencePolicy;

/** Messages for faults that keep the control plane from observing a site. */
public final class OutageMessages {
  public static final String BEHIND =
      "the control plane is behind in reading the reports of node agents, so statuses are delayed and failovers are slower. Check the CPU of the control plane and of Kafka";

  static Message of(OutageCause cause) {
    return switch (cause) {
      case OutageCause.CredentialRejected c ->
          Message.of(Reason.CREDENTIAL_REJECTED, "%s", credentialRejected(c.site(), c.error()))
              .next(
                  "replace the credential: %s",
                  Commands.replaceCredential(c.deployment(), c.site()));
      case OutageCause.KafkaUnavailable c ->
          Message.of(Reason.KAFKA_UNAVAILABLE, "%s", kafkaUnavailable(c.error(), c.ended()))
              .next(
                  c.ended()
                      ? "wait a minute for the agents"
                      : "restore Kafka; its data is not needed. See: " + Commands.explain("kafka"));
    };
  }

  public static String credentialRejected(ClusterId site, String error) {
    return "%s rejects the control plane's credential (%s)".formatted(site, error);
  }

  public static String kafkaUnavailable(String error, boolean ended) {
    return ended
        ? "Kafka is back after an outage, and node agents have not reconnected yet"
        : "Kafka is unavailable (%s), so VM states may be outdated and node agents cannot report"
            .formatted(error);
  }

  private OutageMessages() {}

  /** See {@link io.siterecovery.common.ParameterCache}. */
  public static String fenceIgnored(ClusterId site) {
    return "the API server of %s ignores changes to the fence (kubernetes issue 130887), so nothing keeps a VM or a pod from opening a disk at the wrong site. Restart each kube-apiserver of %1$s"
        .formatted(site);
  }

  public static String podsNotExempt(ClusterId site) {
    return "the control plane cannot annotate the pods of VMs on %s, so the HA controller can restart a VM there after it has failed over. Apply deploy/rbac-workload.yaml on %1$s"
        .formatted(site);
  }

  public static String guardRefused(ClusterId site) {
    return "%s does not let the control plane write the start guard to a Namespace, so no VM joins a group there, and a VM that has failed over can start again when the site returns. Apply deploy/rbac-workload.yaml on %1$s. The control plane's log has the API server's message"
        .formatted(site);
  }

  public static String fenceNotEnforced(ClusterId site) {
    return ("%s does not enforce the fence, so a VM or a pod can open a disk there while the other site writes to it."
            + " If pgctl status names no other cause, apply deploy/rbac-workload.yaml there. Before Kubernetes 1.30, %s")
        .formatted(site, FencePolicy.HOW_TO_ENABLE);
  }
}
