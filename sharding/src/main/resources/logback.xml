<!--
  What the node says, on standard error: standard output belongs to the results of commands and to the one
  line that says the node is ready. akkord.log-level sets the level of `akkord`; for anything else give your
  own file with -Dlogback.configurationFile=FILE.
-->
<configuration>
  <turboFilter class="akkord.sharding.allocation.NodeAwayFilter"/>

  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %msg%kvp{NONE}%n%ex{full}</pattern>
    </encoder>
  </appender>

  <!-- the story of the cluster reads as prose -->
  <appender name="story" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %msg%n</pattern>
    </encoder>
  </appender>

  <logger name="akkord" level="INFO"/>
  <!-- INFO: what was refused; DEBUG: what was allowed, too (akkord.security.audit) -->
  <logger name="akkord.audit" level="WARN"/>
  <logger name="akkord.cluster" level="INFO" additivity="false">
    <appender-ref ref="story"/>
  </logger>

  <!-- a peer that is away: the cluster log says so, these say it with each attempt to reach it -->
  <logger name="org.apache.ratis.server.leader" level="ERROR"/>
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <!-- the same for a mirror's source, which `akkord mirror describe` reports -->
  <logger name="org.apache.kafka.clients" level="OFF"/>
  <logger name="org.apache.kafka.common.network" level="OFF"/>

  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
