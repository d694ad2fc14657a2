package io.siterecovery.failover.core.ownership;

import java.util.Optional;

/**
 * The fencing token: Site Recovery's annotation on each VM and each copy of a group, in the form
 * {@code <deployment>/<namespace>.<group>/<epoch>/<term>}.
 *
 * <p>Each write tests the token, and only a higher token replaces it. A write that was decided in
 * an older epoch, or by an older instance of the control plane, therefore fails.
 */
public record FencingToken(String deployment, String group, long epoch, long term) {

    public static FencingToken of(String deployment, GroupId group, long epoch, long term) {
        return new FencingToken(deployment, group.ownershipName(), epoch, term);
    }

    /** Parses an annotation; empty if the text is not a fencing token. */
    public static Optional<FencingToken> parse(String text) {
        // A decision reads each token several times, and String.split would take most of that time.
        int group = text.indexOf('/') + 1;
        int epoch = text.indexOf('/', group) + 1;
        int term = text.lastIndexOf('/') + 1;
        if (epoch == 0 || term <= epoch) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new FencingToken(
                            text.substring(0, group - 1),
                            text.substring(group, epoch - 1),
                            Long.parseLong(text, epoch, term - 1, 10),
                            Long.parseLong(text, term, text.length(), 10)));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public boolean sameGroup(FencingToken other) {
        return deployment.equals(other.deployment) && group.equals(other.group);
    }

    public boolean isHigherThan(FencingToken other) {
        return epoch > other.epoch || (epoch == other.epoch && term > other.term);
    }

    @Override
    public String toString() {
        return deployment + "/" + group + "/" + epoch + "/" + term;
    }
}
