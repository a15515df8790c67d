<?xml version="1.0" encoding="UTF-8"?>
<!-- Flink's JdbcSink under `sinkproof check`. Set the two versions to those of your job. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>jdbc-sinks</artifactId>
  <version>1</version>
  <properties>
    <flink.version>2.0.2</flink.version>
    <connector.version>4.0.0-2.0</connector.version>
    <!-- The folder of sinkproof-flink.jar: build/hosts, or PREFIX/lib/sinkproof. -->
    <sinkproof.hosts>${project.basedir}/../../../build/hosts</sinkproof.hosts>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.sinkproof</groupId>
      <artifactId>sinkproof-flink</artifactId>
      <version>1</version>
      <scope>system</scope>
      <systemPath>${sinkproof.hosts}/sinkproof-flink.jar</systemPath>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-streaming-java</artifactId>
      <version>${flink.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-connector-base</artifactId>
      <version>${flink.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-connector-jdbc-core</artifactId>
      <version>${connector.version}</version>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.7</version>
    </dependency>
  </dependencies>
</project>
