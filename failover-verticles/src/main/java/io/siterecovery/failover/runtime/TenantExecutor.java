package io.siterecovery.failover.runtime;

import java.time.Duration;

/**
 * Serial executor of one deployment: it runs one task at a time. While a task awaits an answer, the
 * next one runs.
 */
public interface TenantExecutor {

    /** Runs a task after all earlier ones. */
    void take(Runnable work);

    /** Runs a task after a delay, unless it is cancelled. */
    Timer after(Duration delay, Runnable work);

    /**
     * Whether the deployment may decompress its state for work that concerns all deployments. Not
     * all deployments can do that at the same time.
     *
     * @param urgent whether it goes ahead of others that wait
     * @param admitted called when there is a place, if there is none now
     */
    default boolean enter(boolean urgent, Runnable admitted) {
        return true;
    }

    /** Whether other deployments have all places. */
    default boolean isCrowded() {
        return false;
    }

    /** Whether other deployments of this instance wait for their start. */
    default boolean doOthersWaitToStart() {
        return false;
    }

    /** Whether a place is free, and no deployment waits for a place or for its start. */
    default boolean hasSpareRoom() {
        return true;
    }

    /** The deployment has work of its own. It takes a place even if none is free. */
    default void wake() {}

    /** The deployment is idle again, or stopped. */
    default void leave() {}

    /** Whether the instance runs no other deployment. */
    default boolean isAlone() {
        return false;
    }

    /** A failover of the deployment has begun a step. */
    default void failoverStepped() {}

    /** Whether a failover of another deployment needs the processors now. */
    default boolean doOthersFailOver() {
        return false;
    }

    /** A task that will run later. */
    interface Timer {
        void cancel();
    }
}
