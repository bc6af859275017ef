<configuration>
  <!-- The terminal is reserved for command output, so the log goes to the state directory (property kvcluster.local.log). -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${kvcluster.local.log:-/dev/null}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${kvcluster.local.log:-/dev/null}.%i</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>2</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>20MB</maxFileSize>
    </triggeringPolicy>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level %logger{24} %msg%n</pattern></encoder>
  </appender>
  <!-- The Operator SDK logs a fatal informer error here, and then exits the process. -->
  <appender name="terminal" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>ERROR</level></filter>
    <encoder><pattern>kv local: the operator stopped: %msg%n%ex{1}The full error is in ${kvcluster.local.log}%n</pattern></encoder>
  </appender>
  <logger name="io.javaoperatorsdk.operator.api.config.ConfigurationService"><appender-ref ref="terminal"/></logger>
  <root level="INFO"><appender-ref ref="file"/></root>
</configuration>
