<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>starling-lab</artifactId>
  <name>Starling Laboratory</name>
  <description>Experiments that compare simulated overlays with published results.</description>
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-overlays</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-sim</artifactId>
    </dependency>
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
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
        <!-- For programs that were compiled when this was a part of the testbed. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>released-methods</id>
            <phase>process-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Starting the program takes over half a second, so it runs only for a class that lacks the methods. -->
                <apply executable="${java.home}/bin/java" addsourcefile="false" failonerror="true">
                  <arg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="${project.basedir}/../../runtime/host/src/build/ReleasedMethods.java"/>
                  <arg value="lab"/>
                  <arg value="${project.build.outputDirectory}"/>
                  <fileset file="${project.build.outputDirectory}/dev/starling/testbed/lab/Laboratory.class">
                    <not>
                      <contains text="Ldev/starling/testbed/Progress;" encoding="ISO-8859-1"/>
                    </not>
                  </fileset>
                </apply>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
