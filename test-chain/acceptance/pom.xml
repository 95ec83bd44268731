<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay-test-chain</artifactId><version>0.6.0-SNAPSHOT</version></parent>
  <artifactId>assay-acceptance</artifactId>
  <description>End-to-end stories over real processes</description>
  <properties><test.jitLevel>1</test.jitLevel></properties>
  <dependencies>
    <dependency><groupId>network.assay</groupId><artifactId>assay-devnet</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Networks of their own, which mostly wait for a chain's time. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><forkCount>2</forkCount></configuration>
      </plugin>
      <plugin>
        <!-- Public x402 and OpenAI clients from npm, for PaidRequestTest. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>clients</id><phase>process-test-resources</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>node</executable>
              <workingDirectory>${project.basedir}/clients</workingDirectory>
              <arguments><argument>install.mjs</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- The inference provider, the test image, the engines' contract test and Await; sources, so that no phase needs a test jar built. -->
            <id>fixtures</id><phase>generate-test-sources</phase><goals><goal>add-test-source</goal></goals>
            <configuration><sources>
              <source>${project.basedir}/../../node-agent/app/src/fixtures/java</source>
              <source>${project.basedir}/../../node-agent/runtime/src/fixtures/java</source>
              <source>${project.basedir}/../../node-agent/runtime/src/contract/java</source>
              <source>${project.basedir}/../../contracts/client/src/fixtures/java</source>
              <source>${project.basedir}/../../oracle/models/src/fixtures/java</source>
            </sources></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
