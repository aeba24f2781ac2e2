<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.runbook</groupId>
    <artifactId>runbook</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>runbook-engine</artifactId>
  <packaging>pom</packaging>
  <name>runbook: engine</name>
  <description>The general engine, which depends on no plugin.</description>

  <!-- A module may depend only on the modules above it. See docs/architecture.md. -->
  <modules>
    <module>api</module>
    <module>formats</module>
    <module>inventory</module>
    <module>language</module>
    <module>playbooks</module>
    <module>transport</module>
    <module>runtime</module>
    <module>simulator</module>
    <module>reports</module>
    <module>runner</module>
    <module>testkit</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-plugins</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The engine and its tests must not depend on a plugin.</message>
                  <excludes>
                    <exclude>dev.runbook:runbook-etcd*</exclude>
                    <exclude>dev.runbook:runbook-system</exclude>
                    <exclude>dev.runbook:runbook-example</exclude>
                    <exclude>io.etcd</exclude>
                    <exclude>io.fabric8</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
