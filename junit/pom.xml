<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvcluster</groupId>
    <artifactId>kvcluster</artifactId>
    <version>1.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>junit</artifactId>
  <description>A JUnit extension that gives each test an empty store, without a container.</description>
  <properties>
    <java.release>${library.java.release}</java.release>
  </properties>
  <dependencies>
    <dependency><groupId>io.kvcluster</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <!-- Only orders the build. The node's JARs become resources, so that they stay off the class path of the application. -->
    <dependency>
      <groupId>io.kvcluster</groupId><artifactId>storage-node</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>stale-libraries</id>
            <configuration><filesets><fileset><directory>${project.build.outputDirectory}/io/kvcluster/junit/node</directory></fileset></filesets></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>node</id><phase>prepare-package</phase><goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/io/kvcluster/junit/node</outputDirectory>
              <resources>
                <resource>
                  <directory>${project.basedir}/../storage-node/target</directory>
                  <includes><include>storage-node.jar</include><include>lib/*.jar</include></includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <!-- Nearly all of it is compressed already. -->
        <configuration><archive><compress>false</compress></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
