<configuration>
  <!-- Thousands of schedules are full of expected failures; their stories are told otherwise. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
