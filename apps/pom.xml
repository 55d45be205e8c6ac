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
  <properties>
    <!-- Maven knows it in the project only. -->
    <began>${maven.build.timestamp}</began>
    <starling.lib>${project.build.directory}/starling/lib</starling.lib>
    <!-- That of the toolchain, where Maven runs on an older Java. -->
    <starling.java>java</starling.java>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-testbed</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-compute</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.conscrypt</groupId>
      <artifactId>conscrypt-openjdk-uber</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-ffm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.nayuki</groupId>
      <artifactId>qrcodegen</artifactId>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- For the build alone. -->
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
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>prelink</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${starling.java}</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-classpath</argument>
                <classpath>
                  <dependency>dev.starling:starling-prelink</dependency>
                </classpath>
                <argument>dev.starling.prelink.Prelink</argument>
                <argument>${starling.lib}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!--
          BouncyCastle's jar is signed for use as a JCE provider, which we do not do. A JVM checks the signature of 7 MB
          before it loads the first class, about 190 ms, and keeps no class of a signed jar in its AOT cache. The provider
          and the post-quantum algorithms go, too: they are two thirds of an index that every start reads.
        -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <!-- What starling says of its version; empty where there is no repository or no git. -->
            <id>commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <exec executable="git" dir="${project.basedir}" outputproperty="starling.commit" errorproperty="no.repository" failifexecutionfails="false">
                  <arg line="describe --always --dirty --abbrev=12 --exclude=*"/>
                </exec>
                <property name="starling.commit" value=""/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>unsigned</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="bcprov" value="bcprov-jdk18on-${bouncycastle.version}.jar"/>
                <move file="${starling.lib}/${bcprov}" tofile="${project.build.directory}/${bcprov}"/>
                <jar destfile="${starling.lib}/${bcprov}" filesetmanifest="skip">
                  <zipfileset src="${project.build.directory}/${bcprov}" excludes="META-INF/*.SF META-INF/*.RSA META-INF/services/ META-INF/versions/ org/bouncycastle/jcajce/ org/bouncycastle/jce/ org/bouncycastle/pqc/ org/bouncycastle/x509/"/>
                  <manifest>
                    <attribute name="Automatic-Module-Name" value="org.bouncycastle.provider"/>
                  </manifest>
                </jar>
                <!-- All jars are there, of sources as old as the beginning of the build: the launcher needs no other. -->
                <touch file="${project.build.directory}/starling/packaged" datetime="${began}" pattern="yyyy-MM-dd'T'HH:mm:ssX"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>own-java</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <properties>
        <starling.java>${java.home}/bin/java</starling.java>
      </properties>
    </profile>
  </profiles>
</project>
