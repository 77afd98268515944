<?xml version="1.0" encoding="UTF-8"?>
<!--
  The class path of an application that uses the JMS adapter and the plugin API. This POM does not inherit from ours,
  so it resolves the same dependencies as such an application.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorummq.clients</groupId>
  <artifactId>published</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>An application with the published artifacts (tests)</name>
  <dependencies>
    <dependency>
      <groupId>io.quorummq</groupId>
      <artifactId>jms-adapter</artifactId>
      <version>0.6.0-SNAPSHOT</version>
    </dependency>
    <dependency>
      <groupId>io.quorummq</groupId>
      <artifactId>quorummq-plugin-api</artifactId>
      <version>0.6.0-SNAPSHOT</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>class-path</id>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <phase>pre-integration-test</phase>
            <configuration>
              <outputFile>${project.build.directory}/class-path.txt</outputFile>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

</project>
