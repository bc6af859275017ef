<configuration>
  <turboFilter class="io.kvcluster.node.telemetry.ScratchLogFilter"/>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- Tests of damage report much of it on purpose. -->
  <logger name="io.kvcluster.node.storage" level="${test.log:-OFF}"/>
  <root level="${test.log:-ERROR}"><appender-ref ref="out"/></root>
</configuration>
