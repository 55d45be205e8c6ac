<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>starling-spaces</artifactId>
  <name>Starling Spaces</name>
  <description>Shared documents with members, keys and keepers, which need no server.</description>
  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <surefire.args>-Xmx1g --enable-native-access=ALL-UNNAMED</surefire.args>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-documents</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-transfer</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-sockets</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
