package io.siterecovery.simulator.control;

/** May interrupt the control plane at a write. */
public interface WriteInterceptor {

  /** The fault at one write. */
  enum Action {
    GO_ON,
    /** The write takes effect, but the response is lost. */
    LOSE_THE_ANSWER,
    /** The process is killed before it sends the write. */
    END_BEFORE,
    /** The process is killed after the write takes effect, before the response arrives. */
    END_AFTER
  }

  WriteInterceptor NONE = (process, cluster, write) -> Action.GO_ON;

  /** May also pause the process. The write is then sent when the process continues. */
  Action beforeWrite(Process process, String cluster, Write write);
}
