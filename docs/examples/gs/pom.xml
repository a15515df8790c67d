<?xml version="1.0" encoding="UTF-8"?>
<!-- Flink's FileSink on gs:// under `sinkproof check`. Set Flink's version to that of your job. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>gs-sinks</artifactId>
  <version>1</version>
  <properties>
    <flink.version>2.3.0</flink.version>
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
      <artifactId>flink-connector-files</artifactId>
      <version>${flink.version}</version>
    </dependency>
    <!-- It brings its own Hadoop, Guava and protobuf, and fails with other versions before it. -->
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-gs-fs-hadoop</artifactId>
      <version>${flink.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
