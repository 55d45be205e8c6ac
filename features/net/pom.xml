<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>starling-net</artifactId>
  <name>Starling Files and Servers</name>
  <description>File storage, web servers, the IPFS gateway and tunnels for peers on real sockets.</description>
  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <!-- Tests use epoll as the launcher does, and find each buffer that nobody let go. -->
    <surefire.args>-Xmx1g --enable-native-access=ALL-UNNAMED -Dio.netty.leakDetection.level=paranoid</surefire.args>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-sockets</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-documents</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-ipfs</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-torrent</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs>
                <!-- The JDK's WebSocket client, as somebody else's opinion. -->
                <more-modules>--add-modules=java.net.http</more-modules>
                <more-reads>--add-reads=dev.starling.net=java.net.http</more-reads>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
