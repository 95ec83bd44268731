<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay-contracts</artifactId><version>0.6.0-SNAPSHOT</version></parent>
  <artifactId>assay-contracts-test</artifactId>
  <packaging>pom</packaging>
  <description>Maven's seat for forge: tests, format and lint of the Solidity, in the strict build</description>
  <properties>
    <!-- For script/check.mjs: changed, always or deep. -->
    <contracts.check>changed</contracts.check>
  </properties>
  <dependencies>
    <!-- For the order only: two forges at once would write one output folder. -->
    <dependency><groupId>network.assay</groupId><artifactId>assay-bindings</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>strict</id>
      <activation><property><name>!fast</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>check-solidity</id><phase>test</phase><goals><goal>exec</goal></goals>
                <configuration>
                  <skip>${skipTests}</skip>
                  <executable>node</executable>
                  <workingDirectory>${project.basedir}/..</workingDirectory>
                  <arguments><argument>script/check.mjs</argument><argument>${contracts.check}</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
