<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvcluster</groupId>
    <artifactId>kvcluster</artifactId>
    <version>1.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2e</artifactId>
  <description>Scenarios, traffic and faults against a running product. Tests only.</description>
  <properties>
    <!-- local, kubernetes or k3s -->
    <e2e.target>local</e2e.target>
    <test.groups.excluded>chaos | experiment | tier2 | lengthy | timing</test.groups.excluded>
    <!-- "-DskipTests -De2e.skip=false" runs only the scenarios; "-De2e.skip=true" runs everything else. -->
    <e2e.skip>${skipTests}</e2e.skip>
    <s3proxy.skip>${e2e.skip}</s3proxy.skip>
    <!-- TracingAgentE2E attaches the agent of the images. -->
    <tracing.agent.skip>false</tracing.agent.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.kvcluster</groupId><artifactId>local</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>storage-node</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>history</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvcluster</groupId><artifactId>crds</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope>
      <!-- The operator uses the JDK HTTP client. With two clients on the class path, the choice is arbitrary. -->
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version><scope>test</scope></dependency>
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
</project>
