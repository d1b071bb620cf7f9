// The same project for Gradle. Run its tests with "gradle test".
plugins { java }

repositories {
  mavenLocal()
  mavenCentral()
}

dependencies {
  implementation(platform("org.apache.pekko:pekko-bom_2.13:1.7.0"))
  implementation(platform("io.pekkoraft:pekko-raft-bom:0.7.0-SNAPSHOT"))
  implementation("io.pekkoraft:pekko-raft-core")
  testImplementation("io.pekkoraft:pekko-raft-testkit")
}

// Only Invoices needs these.
dependencies {
  implementation(platform("com.fasterxml.jackson:jackson-bom:2.23.1"))
  implementation("io.pekkoraft:pekko-raft-journal-plugin")
  implementation("org.apache.pekko:pekko-serialization-jackson_2.13")
}

dependencies {
  testImplementation(platform("org.junit:junit-bom:5.14.5"))
  testImplementation("org.junit.jupiter:junit-jupiter")
  testImplementation("org.assertj:assertj-core:3.27.7")
  testImplementation("org.apache.pekko:pekko-actor-testkit-typed_2.13")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

layout.buildDirectory = file("target/gradle")

tasks.test {
  useJUnitPlatform()
  systemProperties(providers.systemPropertiesPrefixedBy("raft.").get() + ("raft.forwarded" to "true"))
  testLogging.showStandardStreams = true
  testLogging.exceptionFormat = org.gradle.api.tasks.testing.logging.TestExceptionFormat.FULL
}
