<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.kvcluster</groupId>
  <artifactId>kvcluster</artifactId>
  <version>1.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>kvcluster</name>
  <description>A replicated key-value store with a Kubernetes operator</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- In reading order: protocols, libraries without I/O, programs, end-to-end tests. -->
  <modules>
    <module>proto</module>
    <module>ring</module>
    <module>security</module>
    <module>crds</module>
    <module>raft</module>
    <module>resolver</module>
    <module>examples/resolver</module>
    <module>e2e/history</module>
    <module>storage-node</module>
    <module>operator</module>
    <module>client</module>
    <module>junit</module>
    <module>cli</module>
    <module>local/kube-api</module>
    <module>local</module>
    <module>e2e</module>
    <module>e2e/store-comparison</module>
  </modules>

  <properties>
    <!-- All dependency versions. Each one builds on JDK 25. -->
    <java.release>25</java.release>
    <!-- For the client library and the modules that it depends on. Their tests use Java 25. -->
    <library.java.release>21</library.java.release>
    <javaoperatorsdk.version>5.5.0</javaoperatorsdk.version>
    <!-- fabric8 8 uses Jackson 3, and needs version 5.7 of the operator SDK. Update the three together. -->
    <fabric8.version>7.9.0</fabric8.version>
    <grpc.version>1.86.0</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>
    <guava.version>33.8.0-jre</guava.version>
    <jackson.version>2.23.1</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <gson.version>2.15.0</gson.version>
    <jsr305.version>3.0.2</jsr305.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <mapdb.version>3.1.0</mapdb.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The oldest runtime that applications may use. The client's modules are generated, compiled and tested with it (ADR 4). -->
    <protoc.version>4.33.2</protoc.version>
    <lz4.version>1.17.1</lz4.version>
    <kotlin.version>2.5.0</kotlin.version>
    <!-- MapDB does not accept version 11 or newer. -->
    <eclipse-collections.version>10.4.0</eclipse-collections.version>
    <prometheus.version>1.10.0</prometheus.version>
    <cron-utils.version>9.2.1</cron-utils.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <opentelemetry-agent.version>2.34.0</opentelemetry-agent.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <nimbus.version>10.11.2</nimbus.version>
    <picocli.version>4.7.7</picocli.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <lua.version>1.0.0</lua.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <caffeine.version>3.3.1</caffeine.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jmh.version>1.37</jmh.version>
    <cel.version>0.15.0</cel.version>
    <!-- Version 3 is the same library for Jackson 3. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <lincheck.version>3.7</lincheck.version>
    <byte-buddy.version>1.18.18</byte-buddy.version>
    <archunit.version>1.5.1</archunit.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
    <japicmp.version>1.1.0</japicmp.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <s3proxy.version>4.1.0</s3proxy.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <spotless.version>3.12.0</spotless.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>${java.release}</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <runtime.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</runtime.flags>
    <skipTests>false</skipTests>
    <!-- Only "make images" and the e2e module download the agent. -->
    <tracing.agent.skip>true</tracing.agent.skip>
    <!-- Only the modules whose tests run build/s3-server download S3Proxy. -->
    <s3proxy.skip>true</s3proxy.skip>
    <!-- Most test JVMs exit before the optimizing compiler pays off. Modules with simulations override this. -->
    <argLine>${c1.flags}</argLine>
    <c1.flags>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</c1.flags>
    <!-- The flags and the number of the JVMs that run simulations. The short first tier has other values (profile tier1). -->
    <simulation.flags/>
    <simulation.forks>1</simulation.forks>
    <!-- Warnings never fail the build, but take most of Error Prone's time. "make check" shows them. -->
    <errorprone.warnings>-XepDisableAllWarnings</errorprone.warnings>
    <!-- "+COMMIT" in images, archives and installations. -->
    <build.suffix/>
    <!--
      JUnit tags select the tier of a test, in every module.
        no tag   "make test", and "make test-unit" if Surefire runs the test
        slow     "make test", but not "make test-unit"
        tier2    "make test-tier2", which CI runs after "make test"
        lengthy  only "make e2e": long or repeated runs
        timing   only "make bench SUITE=timing": assertions on wall-clock time
    -->
    <test.groups.excluded>tier2 | lengthy | timing</test.groups.excluded>
    <!-- A named test is in only one of the modules that are built. The make targets fail if it is in none. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-lua51-platform</artifactId><version>${lua.version}</version><classifier>natives-desktop</classifier></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><version>${jsr305.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework-core</artifactId><version>${javaoperatorsdk.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-bom</artifactId><version>${fabric8.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-bom</artifactId><version>${prometheus.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws-sdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency>
        <groupId>org.mapdb</groupId><artifactId>mapdb</artifactId><version>${mapdb.version}</version>
        <!-- Discontinued, with known vulnerabilities. lz4-java is its maintained successor. -->
        <exclusions><exclusion><groupId>net.jpountz.lz4</groupId><artifactId>lz4</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId><version>${cel.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>${cron-utils.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version></dependency>
      <!-- Lincheck and AssertJ depend on different versions. -->
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>${byte-buddy.version}</version></dependency>
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><version>${byte-buddy.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-k3s</artifactId><version>${testcontainers.version}</version></dependency>
      <!-- MapDB's POM uses version ranges, which would make the build irreproducible. Lincheck needs Kotlin 2.2. -->
      <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>${kotlin.version}</version></dependency>
      <dependency><groupId>org.eclipse.collections</groupId><artifactId>eclipse-collections</artifactId><version>${eclipse-collections.version}</version></dependency>
      <dependency><groupId>org.eclipse.collections</groupId><artifactId>eclipse-collections-api</artifactId><version>${eclipse-collections.version}</version></dependency>
      <dependency><groupId>org.eclipse.collections</groupId><artifactId>eclipse-collections-forkjoin</artifactId><version>${eclipse-collections.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
              <manifestEntries><Implementation-Version>${project.version}${build.suffix}</Implementation-Version></manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <!-- Source jars for the client library and its dependencies, ring and proto. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
          <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions>
            <!-- Programs run as "java -cp X.jar:lib/*" in the images, in local mode and in the kv launcher. -->
            <execution>
              <id>runtime-libraries</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
              <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
            </execution>
            <!-- Shipped in the images, and attached only if an OTLP endpoint is configured. -->
            <execution>
              <id>tracing-agent</id><phase>package</phase><goals><goal>copy</goal></goals>
              <configuration>
                <skip>${tracing.agent.skip}</skip>
                <artifactItems>
                  <artifactItem><groupId>io.opentelemetry.javaagent</groupId><artifactId>opentelemetry-javaagent</artifactId><version>${opentelemetry-agent.version}</version><destFileName>opentelemetry-javaagent.jar</destFileName></artifactItem>
                </artifactItems>
                <outputDirectory>${project.build.directory}/agent</outputDirectory>
              </configuration>
            </execution>
            <!-- An S3 server for tests. It runs as a separate process, so its libraries are on no class path of this project. -->
            <execution>
              <id>s3proxy</id><phase>process-test-resources</phase><goals><goal>copy</goal></goals>
              <configuration>
                <skip>${s3proxy.skip}</skip>
                <artifactItems>
                  <artifactItem><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>${s3proxy.version}</version><classifier>jar-with-dependencies</classifier></artifactItem>
                </artifactItems>
                <outputDirectory>${maven.multiModuleProjectDirectory}/target/s3proxy</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>${protobuf-maven-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- copy-dependencies never removes a jar, so an updated library would be on the class path twice. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>stale-libraries</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <executions>
          <execution>
            <id>rules</id><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version><message>kvcluster builds with JDK 25 or newer: use "make test" (it finds one), or set JAVA_HOME to a JDK 25.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version><message>kvcluster builds with Maven 3.10 or newer: use make or ./mvnw, which download it.</message></requireMavenVersion>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <release>${java.release}</release>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>${spotless.version}</version>
        <configuration>
          <java>
            <includes><include>src/main/java/**/*.java</include><include>src/test/java/**/*.java</include></includes>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <formatAnnotations/>
          </java>
        </configuration>
        <executions>
          <execution><id>format</id><phase>verify</phase><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>-Xmx1g -XX:+UseSerialGC ${runtime.flags} ${argLine}</argLine>
          <excludedGroups>${test.groups.excluded}</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>-Xmx1g -XX:+UseSerialGC ${runtime.flags} ${argLine}</argLine>
          <includes><include>**/*IT.java</include><include>**/*E2E.java</include></includes>
          <!-- Failsafe itself ignores this property. -->
          <skipTests>${skipTests}</skipTests>
          <excludedGroups>${test.groups.excluded}</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- "make test" and "make test-unit". Their tests are too short for the optimizing compiler, and many wait for timers. -->
    <profile>
      <id>tier1</id>
      <properties>
        <simulation.flags>${c1.flags}</simulation.flags>
        <simulation.forks>2</simulation.forks>
      </properties>
    </profile>
    <!-- Error Prone and NullAway on the product's sources (build/checked). They make compilation several times slower. -->
    <profile>
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne ${errorprone.warnings} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:ReferenceEquality:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:UnusedVariable:ERROR -Xep:UnusedMethod:ERROR -Xep:MissingOverride:ERROR -Xep:DefaultCharset:ERROR -Xep:CatchAndPrintStackTrace:ERROR -Xep:ThreadPriorityCheck:OFF</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Error Prone on the sources of the tests. -->
    <profile>
      <id>test-checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne ${errorprone.warnings} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated.*</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- "make java-client". -->
    <profile>
      <id>javadoc</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
            <configuration><doclint>all,-missing</doclint><quiet>true</quiet></configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- "make mutation". Each module lists its target classes, with one execution per separately scored component. -->
    <profile>
      <id>mutation</id>
      <properties>
        <!-- PIT copies Surefire's excluded tags. Tests of all tiers count towards the score. -->
        <test.groups.excluded>timing</test.groups.excluded>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.pitest</groupId><artifactId>pitest-maven</artifactId><version>${pitest.version}</version>
              <dependencies>
                <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>${pitest-junit5-plugin.version}</version></dependency>
              </dependencies>
              <configuration>
                <mutationThreshold>80</mutationThreshold>
                <threads>2</threads>
                <outputFormats><format>HTML</format><format>XML</format></outputFormats>
                <timestampedReports>false</timestampedReports>
                <!-- A mutant that times out counts as killed, so a short limit would inflate the score on a busy machine. -->
                <timeoutConstant>30000</timeoutConstant>
                <jvmArgs>
                  <jvmArg>-Xmx512m</jvmArg>
                  <jvmArg>-XX:+UseSerialGC</jvmArg>
                  <jvmArg>-XX:TieredStopAtLevel=1</jvmArg>
                  <jvmArg>--enable-native-access=ALL-UNNAMED</jvmArg>
                  <jvmArg>--sun-misc-unsafe-memory-access=allow</jvmArg>
                  <!-- Fewer tries, because each property runs once per mutant that it covers. -->
                  <jvmArg>-Dproperty.maxTries=20</jvmArg>
                </jvmArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
