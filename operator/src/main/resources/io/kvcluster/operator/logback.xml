<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <!-- Messages include text from nodes and the API server. Control characters are replaced to prevent log injection. -->
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} %replace(%msg %kvp){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+', ' '}%n%replace(%ex){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}&amp;&amp;[^\n\t]]+|\n(?!\t|Caused by: |\z)', ' '}%nopex</pattern></encoder>
  </appender>
  <root level="${KV_LOG_LEVEL:-INFO}"><appender-ref ref="stdout"/></root>
  <logger name="io.fabric8.kubernetes" level="WARN"/>
  <!-- Logs two stack traces for every watch retry. The console and /metrics already show that data is stale. -->
  <logger name="io.fabric8.kubernetes.client.informers.impl.cache.Reflector" level="ERROR"/>
  <!-- Warns about every beta API version, including that of KvCluster. -->
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR"/>
  <logger name="Default ConfigurationService implementation" level="WARN"/>
  <!-- Independent of KV_LOG_LEVEL: its debug messages quote KvClusters, which contain token hashes. -->
  <logger name="io.javaoperatorsdk" level="WARN"/>
</configuration>
