package io.siterecovery.failover.core.ownership;

import java.util.Optional;

/**
 * Site Recovery's annotation on each VM and each copy of a group: {@code
 * <deployment>/<namespace>.<group>/<epoch>/<term>}.
 *
 * <p>Each write tests the claim, and only a higher claim replaces it. So a write that was decided
 * in an older epoch, or by an older instance of the control plane, fails.
 */
public record Claim(String deployment, String group, long epoch, long term) {

    public static Claim of(String deployment, GroupId group, long epoch, long term) {
        return new Claim(deployment, group.ownershipName(), epoch, term);
    }

    /** Reads a claim from an annotation; empty if the text is not a claim. */
    public static Optional<Claim> parse(String text) {
        // A decision reads each claim several times, and String.split would take most of that time.
        int group = text.indexOf('/') + 1;
        int epoch = text.indexOf('/', group) + 1;
        int term = text.lastIndexOf('/') + 1;
        if (epoch == 0 || term <= epoch) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new Claim(
                            text.substring(0, group - 1),
                            text.substring(group, epoch - 1),
                            Long.parseLong(text, epoch, term - 1, 10),
                            Long.parseLong(text, term, text.length(), 10)));
        } catch (NumberFormatException notAClaim) {
            return Optional.empty();
        }
    }

    public boolean sameGroup(Claim other) {
        return deployment.equals(other.deployment) && group.equals(other.group);
    }

    public boolean isHigherThan(Claim other) {
        return epoch > other.epoch || (epoch == other.epoch && term > other.term);
    }

    @Override
    public String toString() {
        return deployment + "/" + group + "/" + epoch + "/" + term;
    }
}
