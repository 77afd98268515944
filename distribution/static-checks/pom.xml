<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorummq</groupId>
    <artifactId>quorummq-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <!-- Applies the formatter and Checkstyle to the sources of all modules at once, for .ci/lint. -->
  <artifactId>static-checks</artifactId>
  <packaging>pom</packaging>
  <name>QuorumMQ static checks</name>

  <properties>
    <checked.sources>**/src/main/java/**/*.java,**/src/test/java/**/*.java,**/src/fixtures/java/**/*.java</checked.sources>
    <unchecked.sources>docs/**,**/target/**,distribution/src/test/clients/**</unchecked.sources>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <baseDir>${maven.multiModuleProjectDirectory}</baseDir>
          <java>
            <includes>
              <include>${checked.sources}</include>
            </includes>
            <excludes>
              <exclude>${unchecked.sources}</exclude>
            </excludes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <configuration>
          <sourceDirectories>
            <sourceDirectory>${maven.multiModuleProjectDirectory}</sourceDirectory>
          </sourceDirectories>
          <includes>${checked.sources}</includes>
          <excludes>${unchecked.sources}</excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
