<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>network.assay</groupId><artifactId>assay-coordinator</artifactId><version>0.7.0-SNAPSHOT</version></parent>
  <artifactId>assay-coordinator-app</artifactId>
  <description>assay coordinator: API, persistence, job following</description>
  <properties><launcher.phase>package</launcher.phase><test.jitLevel>1</test.jitLevel><awssdk.version>2.59.7</awssdk.version><victools.version>5.0.0</victools.version></properties>
  <dependencies>
    <dependency><groupId>network.assay</groupId><artifactId>assay-support</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark-ext-gfm-tables</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-match</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-pay</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-protocol</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-inference</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-models</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-client</artifactId></dependency>
    <!-- Hosted keys use the proxy's APIs, which need none of the command line's libraries. -->
    <dependency><groupId>network.assay</groupId><artifactId>assay-consumer</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-service</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-wire</artifactId></dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-verify</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-thymeleaf</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-jdbc</artifactId></dependency>
    <!-- Only for the compiler: the PostgreSQL driver's LISTEN interface is annotated with it. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>3.49.5</version><scope>provided</scope></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <!-- Large files in any store that speaks S3; one small HTTP client, no others. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
    <!-- The OpenAPI document. swagger-core and springdoc would add Jackson 2 beside Jackson 3. -->
    <dependency><groupId>io.swagger.core.v3</groupId><artifactId>swagger-annotations-jakarta</artifactId><version>2.2.56</version></dependency>
    <dependency><groupId>com.github.victools</groupId><artifactId>jsonschema-generator</artifactId><version>${victools.version}</version></dependency>
    <dependency><groupId>com.github.victools</groupId><artifactId>jsonschema-module-swagger-2</artifactId><version>${victools.version}</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <!-- Validates responses against the OpenAPI document, whose schemas are JSON Schema 2020-12. -->
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <!-- A server that speaks S3, run as a process of its own: nothing of it is on our class path but the file. -->
    <dependency><groupId>com.adobe.testing</groupId><artifactId>s3mock</artifactId><version>5.2.3</version><classifier>exec</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>network.assay</groupId><artifactId>assay-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- Style sheet and scripts of the pages, built from web/ by Vite. -->
      <resource><directory>web/dist</directory><targetPath>assay/coordinator/assets</targetPath></resource>
      <resource>
        <directory>../../docs</directory><targetPath>assay/coordinator/manual</targetPath>
        <includes><include>**/*.md</include><include>**/*.png</include></includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>web-build</id><phase>generate-resources</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>node</executable>
              <workingDirectory>${project.basedir}/web</workingDirectory>
              <arguments><argument>script/build.mjs</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
