<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvcluster</groupId>
    <artifactId>kvcluster</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2e</artifactId>
  <description>Scenarios, traffic and faults against a running product. Tests only.</description>
  <properties>
    <!-- local, kubernetes or k3s -->
    <e2e.target>local</e2e.target>
    <!-- Scenarios of which target: those whose needs it declares. A scenario that is selected but cannot run there fails. -->
    <test.groups.excluded>chaos | experiment | lengthy | needs-read-audit-log | needs-kubectl | needs-kill-operator</test.groups.excluded>
    <!-- "-DskipTests -De2e.skip=false": only these. -->
    <skipTests>false</skipTests>
    <e2e.skip>${skipTests}</e2e.skip>
    <!-- TracingAgentE2E attaches the agent of the images. -->
    <tracing.agent.skip>false</tracing.agent.skip>
    <!-- Clients, checkers, API server and operator of the scenarios: for some minutes, on the processors of the nodes under test. -->
    <argLine>-XX:TieredStopAtLevel=1</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>io.kvcluster</groupId><artifactId>local</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>storage-node</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>client</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- For the kv command in these processes. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>history</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>crds</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope>
      <!-- The operator brings the JDK's client; with two of them the choice is random. -->
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-k3s</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <skipTests>${e2e.skip}</skipTests>
          <systemPropertyVariables>
            <e2e.target>${e2e.target}</e2e.target>
            <java.util.logging.config.file>${project.basedir}/src/test/resources/logging.properties</java.util.logging.config.file>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- The same scenarios on a k3s in a container; needs Docker, with both images in it. -->
    <profile>
      <id>k3s</id>
      <properties>
        <e2e.target>k3s</e2e.target>
        <test.groups.excluded>chaos | experiment | large | needs-partition | needs-node-loss | needs-stop-api-server | needs-restart-everything | needs-read-audit-log | needs-kubectl</test.groups.excluded>
      </properties>
    </profile>
  </profiles>
</project>
