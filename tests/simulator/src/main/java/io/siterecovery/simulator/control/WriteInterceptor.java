package io.siterecovery.simulator.control;

/** May interrupt the control plane at a write. */
public interface WriteInterceptor {

    /** The fault at one write. */
    enum Order {
        GO_ON,
        /** The write takes effect, and its sender gets no answer. */
        LOSE_THE_ANSWER,
        /** The process ends before it is sent. */
        END_BEFORE,
        /** The process ends after the write has taken effect, without the answer. */
        END_AFTER
    }

    WriteInterceptor NONE = (process, cluster, write) -> Order.GO_ON;

    /** May also pause the process. The write is then sent when the process continues. */
    Order beforeWrite(Process process, String cluster, Write write);
}
