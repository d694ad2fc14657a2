package io.siterecovery.agent;

import io.siterecovery.events.KafkaLogin;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the agent and restarts it when its Kafka credential files change. A Kafka client keeps the
 * credentials it was created with, so the agent would otherwise stop reporting when its password or
 * certificate expires.
 */
final class ReloadingAgent implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ReloadingAgent.class);

  private final Map<String, String> environment;
  private AgentConfig config;
  private DrbdAgent agent;
  private String refusal = "";
  private boolean closed;

  ReloadingAgent(Map<String, String> environment) throws AgentEnvironment.Refused {
    this.environment = environment;
    this.config = AgentEnvironment.read(environment);
    this.agent = new DrbdAgent(config);
  }

  synchronized void start() {
    agent.start();
  }

  /**
   * Rereads the files. While they are invalid the agent keeps its current credentials, because one
   * bad file would otherwise stop all agents of a site at once.
   *
   * @return whether the agent was started again
   */
  synchronized boolean reload() {
    if (closed) {
      return false;
    }
    try {
      AgentConfig present = AgentEnvironment.read(environment);
      boolean replaced = !present.kafka().equals(config.kafka());
      if (replaced) {
        SiteTopic.validate(present);
        LOG.atInfo()
            .addKeyValue("node", config.node())
            .log("Kafka credentials changed; restarting the agent");
        agent.close();
        config = present;
        agent = new DrbdAgent(config);
        agent.start();
      }
      refusal = "";
      return replaced;
    } catch (AgentEnvironment.Refused e) {
      warnInvalidCredentials(String.valueOf(e.getMessage()));
    } catch (KafkaException e) {
      warnInvalidCredentials(KafkaLogin.reason(e));
    }
    return false;
  }

  private void warnInvalidCredentials(String reason) {
    if (!reason.equals(refusal)) {
      refusal = reason;
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("reason", reason)
          .log("the new Kafka credentials are invalid; keeping the previous ones");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    agent.close();
  }
}
