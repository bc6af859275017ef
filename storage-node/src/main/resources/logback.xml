<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <!-- One line per event, key=value, to stdout. A stack trace follows its event on the same line. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <turboFilter class="io.kvcluster.node.telemetry.ScratchLogFilter"/>
  <turboFilter class="io.kvcluster.node.telemetry.KeyLogFilter"/>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>ts=%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} level=%-5level thread="%thread" logger=%logger{0} %replace(%msg){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+',' '} %replace(%rEx{24}){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+',' | '}%nopex%n</pattern>
    </encoder>
  </appender>
  <logger name="io.kvcluster" level="${KV_LOG_LEVEL:-INFO}"/>
  <logger name="audit" level="INFO"/>
  <!-- At WARN, this logger prints a stack trace for every oversized client message. -->
  <logger name="io.grpc.netty.NettyServerStream" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
