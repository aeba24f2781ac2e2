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
  <artifactId>runbook-example</artifactId>
  <name>runbook: example</name>
  <description>An example of an external plugin. It is not part of the packages.</description>

  <dependencies>
    <dependency>
      <groupId>dev.runbook</groupId>
      <artifactId>runbook-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>runbook-example</finalName>
  </build>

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
          <artifactId>runbook-testkit</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
