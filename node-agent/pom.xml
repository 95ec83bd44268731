<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay</artifactId><version>0.3.0-SNAPSHOT</version></parent>
  <artifactId>assay-node-agent</artifactId>
  <packaging>pom</packaging>
  <modules>
    <module>execute</module>
    <module>runtime</module>
    <module>evidence</module>
    <module>gpu</module>
    <module>app</module>
  </modules>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>direction</id><phase>validate</phase><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes>
                    <exclude>network.assay:assay-report</exclude>
                    <exclude>network.assay:assay-oracle-node</exclude>
                    <exclude>network.assay:assay-oracle-tools</exclude>
                    <exclude>network.assay:assay-match</exclude>
                    <exclude>network.assay:assay-pay</exclude>
                    <exclude>network.assay:assay-coordinator-app</exclude>
                    <exclude>network.assay:assay-consumer</exclude>
                    <exclude>network.assay:assay-devnet</exclude>
                    <exclude>network.assay:assay-acceptance</exclude>
                    <exclude>network.assay:assay-bench</exclude>
                    <exclude>network.assay:assay-architecture</exclude>
                  </excludes>
                  <message>node-agent/ depends on itself, contracts/ and oracle/{verify,replay,collateral} only.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
