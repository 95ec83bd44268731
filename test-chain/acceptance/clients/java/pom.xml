<?xml version="1.0" encoding="UTF-8"?>
<!-- Public Java clients, unchanged. They run in a process of their own, so their libraries never meet Assay's. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>network.assay.test</groupId>
  <artifactId>public-java-clients</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>com.openai</groupId><artifactId>openai-java</artifactId><version>4.109.0</version></dependency>
    <dependency><groupId>com.openai</groupId><artifactId>openai-java-core</artifactId><version>4.109.0</version></dependency>
    <dependency><groupId>com.anthropic</groupId><artifactId>anthropic-java</artifactId><version>3.19.0</version></dependency>
    <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-openai</artifactId><version>2.0.2</version></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-open-ai</artifactId><version>1.24.0</version></dependency>
    <!-- Spring AI reads extra response fields with Jackson 3, which needs newer annotations than the OpenAI SDK brings. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.23</version></dependency>
  </dependencies>
</project>
