// The same application for sbt. Start it with "sbt run".
scalaVersion := "2.13.18"

resolvers += Resolver.mavenLocal

val pekkoVersion = "1.7.0"

libraryDependencies ++= Seq(
  "io.pekkoraft" %% "pekko-raft-scala" % "0.7.0-SNAPSHOT",
  "io.pekkoraft" %% "pekko-raft-scala-testkit" % "0.7.0-SNAPSHOT" % Test,
  "org.apache.pekko" %% "pekko-serialization-jackson" % pekkoVersion)

dependencyOverrides ++=
  Seq("actor-typed", "remote", "persistence", "coordination", "stream", "persistence-typed", "cluster-typed", "slf4j")
    .map(name => "org.apache.pekko" %% s"pekko-$name" % pekkoVersion)

run / fork := true
