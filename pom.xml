<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.siterecovery</groupId>
  <artifactId>site-recovery</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Site Recovery</name>

  <modules>
    <module>event-schemas</module>
    <module>event-schemas/event-reader</module>
    <module>resource-model</module>
    <module>core</module>
    <module>platform</module>
    <module>drbd-agent</module>
    <module>drbd-operator</module>
    <module>broker</module>
    <!-- Listed early because its tests mostly wait. -->
    <module>sandbox</module>
    <module>cluster-watchers</module>
    <module>failover-verticles</module>
    <module>tenant-manager</module>
    <module>site-manager</module>
    <module>pgctl</module>
    <module>packaging/control-plane</module>
    <module>tests/simulator</module>
    <module>tests</module>
    <module>packaging/archive</module>
  </modules>

  <properties>
    <!-- The product's version. After changing it, regenerate the charts' files (see docs/internals/contributing.md). -->
    <revision>0.4.0</revision>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Makes jars, and therefore images, reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <vertx.version>5.2.4</vertx.version>
    <micrometer.version>1.18.1</micrometer.version>
    <kafka.version>4.4.0</kafka.version>
    <!-- fabric8 8 needs Jackson 3: see docs/adr/0013-own-kubernetes-client.md. -->
    <fabric8.version>7.9.0</fabric8.version>
    <jackson.version>2.23.1</jackson.version>
    <netty.version>4.2.22.Final</netty.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <logstash-encoder.version>9.0</logstash-encoder.version>
    <log4j.version>2.26.1</log4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <cel.version>0.15.0</cel.version>
    <bucket4j.version>8.24.0</bucket4j.version>
    <caffeine.version>3.3.1</caffeine.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <itu.version>1.17.0</itu.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <record-builder.version>53</record-builder.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <archunit.version>1.5.1</archunit.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <!-- The tests of `mvn verify`, as JUnit tag expressions. docs/internals/testing.md describes the tags. -->
    <unit.tests>none()</unit.tests>
    <integration.tests>essential &amp; !campaign</integration.tests>
    <!-- Test processes of one module. Each runs services of its own, and needs a core. -->
    <test.forks>2</test.forks>
    <skipTests>false</skipTests>
    <!-- JaCoCo's agent, in the profile "coverage". -->
    <coverage.agent/>
    <!-- The packages of the JDK that a module's unit tests need opened. -->
    <test.opens/>
    <!-- The class output directory. -Plint uses a separate one. -->
    <output.folder>target</output.folder>
    <!-- Tests start about a hundred JVMs, which load only classes compiled by javac. -->
    <quick.start>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</quick.start>
    <!-- See the sandbox's ClassCache. The path is relative, because the launchers split their options at spaces. -->
    <class.cache>-Dsandbox.classCache=target</class.cache>
    <!-- Page faults are expensive in virtual machines. This option is Linux-only and may be rejected. -->
    <huge.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</huge.pages>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Our own modules. -->
      <dependency><groupId>io.siterecovery</groupId><artifactId>event-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>event-reader</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>resource-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>platform</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>cluster-watchers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>drbd-agent</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>drbd-operator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>failover-verticles</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>tenant-manager</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>site-manager</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>pgctl</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.siterecovery</groupId><artifactId>sandbox</artifactId><version>${project.version}</version></dependency>

      <!-- Pinned versions come first, so that they override the BOMs below. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncycastle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-dependencies</artifactId><version>${vertx.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-bom</artifactId><version>${fabric8.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>crd-generator-api-v2</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId><version>${cel.version}</version></dependency>
      <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-core</artifactId><version>${bucket4j.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>com.ethlo.time</groupId><artifactId>itu</artifactId><version>${itu.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>net.logstash.logback</groupId><artifactId>logstash-logback-encoder</artifactId><version>${logstash-encoder.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><version>${log4j.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-to-slf4j</artifactId><version>${log4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>log4j-over-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${output.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes><include>src/**/*.java</include></includes>
              <googleJavaFormat><version>${google-java-format.version}</version></googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
        <!-- Writes an image's SBOM to its library directory. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <executions>
            <execution><id>bom</id><phase>package</phase><goals><goal>makeBom</goal></goals></execution>
          </executions>
          <configuration>
            <projectType>application</projectType>
            <includeBomSerialNumber>false</includeBomSerialNumber>
            <includeTestScope>false</includeTestScope>
            <outputFormat>json</outputFormat>
            <outputName>bom.cdx</outputName>
            <outputDirectory>${project.build.directory}/lib</outputDirectory>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-path,-serial,-this-escape,-processing,-requires-automatic,-classfile</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <argLine>${test.opens} -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dkeystore.pkcs12.keyPbeIterationCount=1 ${quick.start} ${huge.pages} @{coverage.agent}</argLine>
            <groups>${unit.tests}</groups>
            <!-- The default also matches Test*, and so integration tests such as TestFailoverE2E. -->
            <includes><include>**/*Test.java</include></includes>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <argLine>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dkeystore.pkcs12.keyPbeIterationCount=1 ${quick.start} ${huge.pages} ${class.cache} @{coverage.agent}</argLine>
            <environmentVariables>
              <!-- Most test processes exit before early JIT compilation pays off. -->
              <SITE_RECOVERY_JAVA_OPTIONS>-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=1 ${quick.start}</SITE_RECOVERY_JAVA_OPTIONS>
              <SITE_RECOVERY_SANDBOX_JAVA_OPTIONS>${quick.start} ${huge.pages} ${class.cache}</SITE_RECOVERY_SANDBOX_JAVA_OPTIONS>
              <!-- kubectl, Helm and the API servers collect garbage less often. -->
              <GOGC>300</GOGC>
              <!-- A launcher that rebuilds deletes the libraries that parallel tests are using. -->
              <SITE_RECOVERY_SKIP_BUILD>1</SITE_RECOVERY_SKIP_BUILD>
            </environmentVariables>
            <skipITs>${skipTests}</skipITs>
            <groups>${integration.tests}</groups>
            <includes>
              <include>**/*IT.java</include>
              <include>**/*E2E.java</include>
            </includes>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>3.10</version></requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,26)</version>
                  <message>JDK 25 is required. Install it, and set JAVA_HOME to it.</message>
                </requireJavaVersion>
                <bannedDependencies>
                  <message>Every Vert.x artifact must have version ${vertx.version}, because they use one another's internal classes.</message>
                  <excludes><exclude>io.vertx</exclude></excludes>
                  <includes><include>io.vertx:*:[${vertx.version}]</include></includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- "mvn install" must write the version into the POMs, or other projects cannot depend on them. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Failsafe keeps this file if it runs no test, and would report the failures of an earlier build. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>remove-summary</id>
            <phase>pre-integration-test</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/failsafe-reports</directory>
                  <includes><include>failsafe-summary.xml</include></includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dtags=EXPRESSION: the tests of one stage of .ci/run. -->
    <profile>
      <id>tags</id>
      <activation><property><name>tags</name></property></activation>
      <properties>
        <unit.tests>!campaign &amp; (${tags})</unit.tests>
        <integration.tests>${unit.tests}</integration.tests>
      </properties>
    </profile>
    <!-- All tests except the campaigns. -->
    <profile>
      <id>full</id>
      <properties>
        <unit.tests>!campaign</unit.tests>
        <integration.tests>${unit.tests}</integration.tests>
      </properties>
    </profile>
    <!-- -Dtest=NAME runs only that test, whatever its module, kind and suite. -->
    <profile>
      <id>named</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <unit.tests>!campaign</unit.tests>
        <integration.tests>${unit.tests}</integration.tests>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><test>${test}, !*IT, !*E2E, !*Suite</test></configuration>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration><test>${test}, !*Test</test></configuration>
          </plugin>
          <!-- Most modules lack the test, so none of them can report a wrong name. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>named</id>
                <phase>validate</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/.mvn/require-test</executable>
                  <arguments><argument>${test}</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the campaigns, which take hours. Select one with -Dtest. -->
    <profile>
      <id>campaigns</id>
      <properties>
        <unit.tests>campaign</unit.tests>
        <integration.tests>${unit.tests}</integration.tests>
      </properties>
    </profile>
    <!-- Writes target/site/jacoco/index.html in each module. Coverage accumulates across runs. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration><propertyName>coverage.agent</propertyName></configuration>
            <executions>
              <execution>
                <id>agent</id>
                <goals><goal>prepare-agent</goal></goals>
                <configuration><includes><include>io.siterecovery.*</include></includes></configuration>
              </execution>
              <execution><id>report</id><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- `mvn test-compile -Plint`: ErrorProne and NullAway, which take eight times as long as javac.
         Uses a separate output directory, so that already compiled classes are not skipped. -->
    <profile>
      <id>lint</id>
      <properties><output.folder>target/lint</output.folder></properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -Xep:MissingSummary:OFF -Xep:InvalidParam:OFF -Xep:AnnotateFormatMethod:OFF -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepExcludedPaths:.*/generated-sources/.*</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
