<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>starling-apps</artifactId>
  <name>Starling Program</name>
  <description>The main class and the table of commands. This module gathers all jars for the launcher.</description>
  <properties>
    <surefire.args>-Xmx1g --enable-native-access=ALL-UNNAMED</surefire.args>
    <surefire.forks>${surefire.forks.late}</surefire.forks>
    <!-- Plugins can read the start time of the build only through a project property. -->
    <maven.build.timestamp.format>yyyyMMdd'T'HHmmss.SSSX</maven.build.timestamp.format>
    <starling.build.start>${maven.build.timestamp}</starling.build.start>
    <starling.app>${project.build.directory}/starling</starling.app>
    <starling.lib>${starling.app}/lib</starling.lib>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-study-commands</artifactId>
    </dependency>
    <dependency>
      <!-- No command uses it, but the tutorials take the command's jars as the class path of the whole library. -->
      <groupId>dev.starling</groupId>
      <artifactId>starling</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-commands</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The launcher runs this module, so it must be built whenever the command line is. -->
      <groupId>dev.starling</groupId>
      <artifactId>starling-prelink</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- The release profile runs this plugin. -->
          <groupId>io.github.zlika</groupId>
          <artifactId>reproducible-build-maven-plugin</artifactId>
          <configuration>
            <outputDirectory>${starling.lib}</outputDirectory>
            <includes>
              <include>starling-apps-*.jar</include>
            </includes>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Own jar and dependencies side by side: what the launcher puts on the class path. -->
          <outputDirectory>${starling.lib}</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${starling.lib}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>commit</id>
            <phase>initialize</phase>
          </execution>
          <execution>
            <!--
              Removes the last build, including jars that are no longer dependencies. A running program keeps a deleted jar that it has
              open, whereas overwriting the jar would corrupt it.
            -->
            <id>remove-last-build</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete file="${starling.app}/built"/>
                <delete dir="${starling.lib}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Tells the launcher that all jars are in place, and that they reflect the sources as of the start of the build. -->
            <id>stamp</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <echo file="${starling.app}/built.new" message="${starling.build.start}${line.separator}"/>
                <!-- A build of this module alone takes the others from the local repository, where they may be outdated. -->
                <pathconvert property="starling.jars" refid="maven.runtime.classpath"/>
                <property name="starling.installed" location="${settings.localRepository}/dev/starling"/>
                <condition property="starling.sources.time" value="20000101T000000.000Z" else="${starling.build.start}">
                  <contains string="${starling.jars}" substring="${starling.installed}"/>
                </condition>
                <touch file="${starling.app}/built.new" datetime="${starling.sources.time}" pattern="${maven.build.timestamp.format}"/>
                <move file="${starling.app}/built.new" tofile="${starling.app}/built" preservelastmodified="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
