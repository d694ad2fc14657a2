<configuration>
  <!-- One JSON object per line on standard output; key-values become fields. -->
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="net.logstash.logback.encoder.LogstashEncoder">
      <fieldNames>
        <timestamp>time</timestamp>
        <version>[ignore]</version>
        <levelValue>[ignore]</levelValue>
      </fieldNames>
      <timeZone>UTC</timeZone>
    </encoder>
  </appender>
  <logger name="org.apache.kafka" level="WARN"/>
  <!-- It warns of every setting that only one of the three clients knows. -->
  <logger name="org.apache.kafka.clients.NetworkClient" level="ERROR"/>
  <!-- A topic that the tenant-manager has yet to create is no error. Callers report what fails. -->
  <logger name="org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy" level="OFF"/>
  <!-- It warns of each alpha or beta API that is used, which an administrator cannot change. -->
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR"/>
  <root level="${SITE_RECOVERY_LOG_LEVEL:-INFO}">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
