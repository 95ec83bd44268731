<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay-node-agent</artifactId><version>0.7.0-SNAPSHOT</version></parent>
  <artifactId>assay-agent-app</artifactId>
  <description>assay agent: journal, wiring</description>
  <properties><launcher.phase>package</launcher.phase><test.jitLevel>1</test.jitLevel></properties>
  <dependencies>
    <dependency><groupId>network.assay</groupId><artifactId>assay-support</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-execute</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-runtime</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-evidence</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-gpu</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-protocol</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-inference</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-engines</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-client</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-service</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-wire</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-verify</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-replay</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-collateral</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-toml</artifactId></dependency>
    <dependency><groupId>io.swagger.core.v3</groupId><artifactId>swagger-annotations-jakarta</artifactId><version>2.2.56</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.victools</groupId><artifactId>jsonschema-generator</artifactId><version>5.0.0</version><scope>test</scope></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-gpu</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-verify</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- agent check-host expects the host for which the release is measured. -->
      <resource>
        <directory>../confidential</directory>
        <includes><include>host.json</include></includes>
        <targetPath>network/assay/agent/app/confidential/host</targetPath>
      </resource>
    </resources>
  </build>
</project>
