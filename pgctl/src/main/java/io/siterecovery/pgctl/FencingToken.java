package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fencing token of a VM: {@code <deployment>/<namespace>.<group>/<epoch>/<term>}. The control
 * plane freezes a group while one of its VMs has a newer token than the GroupOwnership.
 */
record FencingToken(String deployment, String group, long epoch, long term) {
    /**
     * Exceeds the number of epochs by which the GroupOwnership can lead a reachable site's tokens.
     */
    private static final int LEAD = 100;

    /** No instance of the control plane has this term. */
    private static final long FORCED = 0;

    private static final Pattern FORMAT =
            Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)/(\\d{1,15})/(\\d{1,15})");

    /** Empty unless the text is a token of this group. */
    static Optional<FencingToken> parse(String text, Group of) {
        Matcher parts = FORMAT.matcher(text);
        return parts.matches() && parts.group(2).equals(of.namespace() + "." + of.name())
                ? Optional.of(
                        new FencingToken(
                                parts.group(1),
                                parts.group(2),
                                Long.parseLong(parts.group(3)),
                                Long.parseLong(parts.group(4))))
                : Optional.empty();
    }

    static Optional<FencingToken> of(JsonNode metadata, Group group) {
        return parse(metadata.path("annotations").path(ApiGroups.CLAIM).asText(), group);
    }

    /**
     * Whether {@code pgctl force-start} wrote this token and the control plane has not yet adopted
     * it.
     */
    boolean isForcedOn(Group group) {
        return term == FORCED && epoch > group.epoch();
    }

    /** The token that force-start writes when this is the group's newest token. */
    FencingToken forcing(Group group) {
        return isForcedOn(group)
                ? this
                : new FencingToken(
                        deployment, this.group, Math.max(epoch, group.epoch()) + LEAD, FORCED);
    }

    @Override
    public String toString() {
        return deployment + "/" + group + "/" + epoch + "/" + term;
    }
}
