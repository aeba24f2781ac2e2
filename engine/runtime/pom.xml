<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.runbook</groupId>
    <artifactId>runbook</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>runbook-runtime</artifactId>
  <name>runbook: runtime</name>
  <description>Plans one run, executes the plan with a journal on real or simulated hosts, and rolls it back.</description>

  <properties>
    <test.jar.skip>false</test.jar.skip>
    <!-- RunDecisionTest hashes and compares many records, which is several times slower without the optimizing compiler. -->
    <test.jvm>@../../src/dist/java.options -Xms512m -Xmn384m -XX:MaxInlineLevel=6 -XX:FreqInlineSize=150 -XX:InlineSmallCode=1000</test.jvm>
    <!-- Many tests wait for processes, timeouts or the disk. -->
    <test.classesPerCore>2</test.classesPerCore>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.runbook</groupId>
      <artifactId>runbook-interpreter</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.runbook</groupId>
      <artifactId>runbook-language</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.runbook</groupId>
      <artifactId>runbook-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-api</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-transport</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
