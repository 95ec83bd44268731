<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay-test-chain</artifactId><version>0.7.0-SNAPSHOT</version></parent>
  <artifactId>assay-devnet</artifactId>
  <description>Starts a chain, deploys, funds, runs every role: assay demo, assay devnet</description>
  <properties><launcher.phase>package</launcher.phase><test.jitLevel>1</test.jitLevel></properties>
  <dependencies>
    <dependency><groupId>network.assay</groupId><artifactId>assay-support</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-oracle-node</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-coordinator-app</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-consumer</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-agent-app</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-oracle-tools</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-contracts-cli</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-client</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-service</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-protocol</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-inference</artifactId></dependency>
    <!-- The verifier's simulated GPUs and switches, for devnet up with a sealed model. -->
    <dependency><groupId>network.assay</groupId><artifactId>assay-verify</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- ./assay package: this module depends on all packaged modules, so its bill of materials is the package's. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.1</version>
            <executions><execution><phase>package</phase><goals><goal>makeBom</goal></goals></execution></executions>
            <configuration>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
              <skipAttach>true</skipAttach>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
