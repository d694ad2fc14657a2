package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.util.List;

/**
 * Finds the errors in LINSTOR's answers. Answers hold the shared secrets of DRBD in clear text, so
 * nothing else of them is logged or shown.
 */
final class LinstorAnswers {

    /** Both bits are set in the code of an error; a warning has one of them. */
    private static final long ERROR = 0xC000_0000_0000_0000L;

    private static final long WARNING = 0x8000_0000_0000_0000L;

    /** The message has to fit into the status. */
    private static final int MAX_MESSAGE = 2_000;

    /** The content of the answer to a read. */
    static JsonNode body(ServiceAnswer answer) {
        if (!answer.isSuccess()) {
            throw refusal(answer);
        }
        if (!answer.body().isContainerNode()) {
            throw new LinstorRefusal(
                    "the answer is not from LINSTOR's REST API. Correct spec.linstor of the ProtectionZone");
        }
        return answer.body();
    }

    /** The outcome of a change. */
    static Future<Void> ok(ServiceAnswer answer) {
        return answer.isSuccess() && errors(answer).isEmpty()
                ? Future.succeededFuture()
                : Future.failedFuture(refusal(answer));
    }

    /** LINSTOR answers the deletion of something that does not exist with a warning alone. */
    static boolean hasOnlyWarnings(ServiceAnswer answer) {
        return answer.body()
                .valueStream()
                .allMatch(each -> (each.path("ret_code").asLong() & ERROR) == WARNING);
    }

    static boolean isRejected(ServiceAnswer answer) {
        return answer.code() == 401 || answer.code() == 403;
    }

    private static LinstorRefusal refusal(ServiceAnswer answer) {
        if (isRejected(answer)) {
            return new LinstorRefusal(
                    "LINSTOR rejected the request (HTTP %d): it requires a valid token or client certificate. Store one in the Secret %s, which is used with spec.linstor.url of the ProtectionZone"
                            .formatted(answer.code(), LinstorSecret.NAME));
        }
        if (answer.code() / 100 == 3) {
            return new LinstorRefusal(
                    "LINSTOR answered with a redirect (HTTP %d), as it does on its HTTP port when TLS is on. Set spec.linstor.url of the ProtectionZone to its https address"
                            .formatted(answer.code()));
        }
        List<String> errors = errors(answer);
        String all = errors.isEmpty() ? "HTTP " + answer.code() : String.join("; ", errors);
        return new LinstorRefusal(
                "LINSTOR: "
                        + (all.length() <= MAX_MESSAGE
                                ? all
                                : all.substring(0, MAX_MESSAGE) + "…"));
    }

    /** An answer has dozens of messages of all kinds. */
    private static List<String> errors(ServiceAnswer answer) {
        return answer.body()
                .valueStream()
                .filter(each -> (each.path("ret_code").asLong() & ERROR) == ERROR)
                .map(each -> each.path("message").asText())
                .distinct()
                .toList();
    }

    private LinstorAnswers() {}
}
