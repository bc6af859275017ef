<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvcluster</groupId>
    <artifactId>kvcluster</artifactId>
    <version>1.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>raft</artifactId>
  <description>The Raft protocol of one group, without clock, thread, disk or network. Needs the JDK alone.</description>

  <properties>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- SourcePatch attaches an agent to the test JVM. -->
    <argLine>${simulation.flags} -XX:+EnableDynamicAgentLoading</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- Shares SourcePatch with the tests of storage-node. -->
          <execution><id>tests</id><goals><goal>test-jar</goal></goals><configuration><skip>false</skip></configuration></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId><artifactId>pitest-maven</artifactId>
            <executions>
              <execution>
                <id>raft</id><phase>process-test-classes</phase><goals><goal>mutationCoverage</goal></goals>
                <configuration>
                  <targetClasses><param>io.kvcluster.raft.*</param></targetClasses>
                  <targetTests><param>io.kvcluster.raft.*Test</param></targetTests>
                  <!-- RaftFaultTest would replace the mutated class with the original. -->
                  <excludedTestClasses><param>io.kvcluster.raft.ArchitectureTest</param><param>io.kvcluster.raft.RaftFaultTest</param></excludedTestClasses>
                  <mutationThreshold>85</mutationThreshold>
                  <reportsDirectory>${project.build.directory}/mutation</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
