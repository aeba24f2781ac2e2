<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.runbook</groupId>
    <artifactId>runbook</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>runbook-etcd-operations</artifactId>
  <name>runbook: etcd operations</name>
  <description>Restores, membership changes, upgrades, maintenance, certificates, encryption keys and new sites.</description>

  <properties>
    <!--
      The failure simulations need the optimizing compiler. With its defaults, that compiler takes almost as much CPU time
      as the tests, so it starts late, as in the product, and inlines less.
    -->
    <test.jvm>@../../../src/dist/java.options -Xms512m -Xmn384m -XX:MaxInlineLevel=6 -XX:FreqInlineSize=150 -XX:InlineSmallCode=1000</test.jvm>
    <!-- Some tests wait for real members, and the later modules wait for this one. -->
    <test.classesPerCore>2</test.classesPerCore>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.runbook</groupId>
      <artifactId>runbook-etcd-history</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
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
          <artifactId>runbook-ansible</artifactId>
          <scope>test</scope>
        </dependency>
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
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-runtime</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-controller</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-etcd-core</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.runbook</groupId>
          <artifactId>runbook-etcd-cluster</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.networknt</groupId>
          <artifactId>json-schema-validator</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>net.jqwik</groupId>
          <artifactId>jqwik</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
