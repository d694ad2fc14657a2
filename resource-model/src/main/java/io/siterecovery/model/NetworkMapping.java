package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** A network that has another name or address range at the DR site. */
public record NetworkMapping(
    @Schema("The network at the primary site.") Network primary,
    @Schema("The network at the DR site.") Network dr) {

  public record Network(
      @Schema(
              value =
                  "NetworkAttachmentDefinition as <namespace>/<name>. The namespace must be default, or belong to the deployment.",
              pattern = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
              maxLength = Names.QUALIFIED_LENGTH)
          String network,
      @Schema(
              value =
                  "Address range, such as 10.1.0.0/24. If both ranges have the same size, requested addresses keep their host part.",
              pattern = "^[0-9a-fA-F.:]+/[0-9]{1,3}$",
              maxLength = 49)
          @Nullable String cidr) {}
}
