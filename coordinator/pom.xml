<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay</artifactId><version>0.6.0-SNAPSHOT</version></parent>
  <artifactId>assay-coordinator</artifactId>
  <packaging>pom</packaging>
  <modules>
    <module>match</module>
    <module>pay</module>
    <module>app</module>
    <module>client</module>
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
                    <exclude>network.assay:assay-execute</exclude>
                    <exclude>network.assay:assay-runtime</exclude>
                    <exclude>network.assay:assay-evidence</exclude>
                    <exclude>network.assay:assay-gpu</exclude>
                    <exclude>network.assay:assay-agent-app</exclude>
                    <exclude>network.assay:assay-devnet</exclude>
                    <exclude>network.assay:assay-acceptance</exclude>
                    <exclude>network.assay:assay-bench</exclude>
                    <exclude>network.assay:assay-architecture</exclude>
                  </excludes>
                  <message>coordinator/ depends on itself, contracts/ and oracle/{verify,replay} only.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
