<!-- Without a file Logback prints all that the libraries have to say: each frame of gRPC, each metric of Kafka's clients. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} [%thread] %-5level %logger{0}: %msg%kvp%n</pattern></encoder>
  </appender>
  <logger name="akkord" level="DEBUG"/>
  <logger name="org.apache.kafka" level="WARN"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
