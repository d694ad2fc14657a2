package io.siterecovery.failover.testfailovers;

/**
 * LINSTOR refused a request, or it cannot be called as configured. The message is shown to users.
 */
final class LinstorRefusal extends RuntimeException {

    private static final long serialVersionUID = 1;

    LinstorRefusal(String message) {
        super(message);
    }
}
