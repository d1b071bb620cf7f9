package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The example projects of each supported release build and run against the present artifacts. They
 * come from the Git history, and only the version of pekko-raft is changed in their POMs, apart
 * from the upgrade steps of the changelog.
 */
@Tag("extended")
@Tag("applications")
class ReleasedProgramsIT {
  /** The directories in which the releases keep their example projects. */
  private static final String PROJECTS = "(.*/)?(src/it|examples)/[^/\\n]+|.*/src/release";

  private static final String SCALA_SHOP = "(scala-)?shop";

  /** The projects that a test of this class starts. All others have to bring their own tests. */
  private static final String STARTED =
      "shaded-jar|spring-boot|release|main|carts|other-libraries|singleton|" + SCALA_SHOP;

  private static final String QUICK = "-XX:TieredStopAtLevel=1";
  private static final String PASSED = "Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0";

  @TempDir static Path published;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final PublishedBuild build = new PublishedBuild(published);
  private final List<RunningProgram> running = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  static void publish() throws IOException {
    new PublishedBuild(published).publish();
  }

  @AfterEach
  void endAll() {
    running.forEach(RunningProgram::close);
  }

  static Stream<Arguments> projectsWithTests() {
    return Release.supported().stream()
        .flatMap(release ->
            projects(release).stream()
                .map(ReleasedProgramsIT::name)
                .filter(name -> !name.matches(STARTED))
                .map(name -> Arguments.of(release, name)));
  }

  @ParameterizedTest
  @MethodSource("projectsWithTests")
  void a_project_passes_its_tests(Release release, String name) throws IOException {
    assertThat(maven(project(release, name), "package")).containsPattern(PASSED);
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void three_processes_of_the_shaded_jar_form_a_group(Release release) throws IOException {
    Path project = project(release, "shaded-jar");
    maven(project, "package");
    List<Integer> ports = FreePorts.take(3);
    for (int i = 0; i < 3; i++) {
      String id = List.of("a", "b", "c").get(i);
      start(
          jar(project)
              .variable("SHOP_ID", id)
              .variable("SHOP_PORT", ports.get(i))
              .variable("SHOP_DATA", directory.resolve(id))
              .variable("SHOP_PORT_A", ports.get(0))
              .variable("SHOP_PORT_B", ports.get(1))
              .variable("SHOP_PORT_C", ports.get(2)));
    }
    running.forEach(node -> node.awaitOutput("visitors: "));
    assertThat(running.stream().flatMap(node -> node.output().lines()))
        .contains("visitors: 1", "visitors: 2", "visitors: 3");
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_spring_boot_application_counts_a_visitor(Release release) throws IOException {
    Path project = project(release, "spring-boot");
    maven(project, "package");
    int port = FreePorts.take();
    RunningProgram shop =
        start(
            alone(jar(project))
                .variable("SERVER_ADDRESS", "127.0.0.1")
                .variable("SERVER_PORT", port));
    shop.awaitOutput("Tomcat started");
    assertThat(answer(shop, "POST", port, "/visitors", "")).isEqualTo("200 1");
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_application_that_depends_on_the_core_counts_a_visitor(Release release)
      throws IOException {
    runWithOneDependency(
        release, "shop.Shop", "-Drelease.artifact=pekko-raft-core", "-Drelease.type=jar");
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_entity_that_depends_on_the_journal_plugin_counts_a_visitor(Release release)
      throws IOException {
    runWithOneDependency(
        release,
        "shop.Visits",
        "-Drelease.artifact=pekko-raft-journal-plugin",
        "-Drelease.type=jar",
        "-Drelease.sources=journal/java",
        "-Drelease.resources=journal/resources");
  }

  /**
   * Builds and runs the example with which {@code bin/release} checks a release. The properties
   * select the artifact on which the example depends.
   */
  private void runWithOneDependency(Release release, String main, String... properties)
      throws IOException {
    Path project = project(release, "release");
    Path target = directory.resolve("target");
    List<String> arguments = new ArrayList<>(List.of(properties));
    arguments.addAll(
        List.of(
            "-Drelease.url=" + build.repository().toUri(),
            "-Drelease.version=" + ProductVersion.get(),
            "-Drelease.pekko=1.7.0",
            "-Drelease.target=" + target,
            "-DincludeScope=runtime",
            "compile",
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"));
    build.maven(project, arguments);
    String path = target.resolve("classes") + File.pathSeparator + target.resolve("dependency/*");
    start(alone(Program.java(path, main, List.of(QUICK)))).awaitOutput("visitors: 1");
  }

  /** The project's POM starts the server, and fails the build unless it exits with code 0. */
  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_project_that_depends_on_the_server_starts_it(Release release) throws IOException {
    Path project = project(release, "main");
    if (release == Release.V0_6_0) {
      renameTheServer(project.resolve("pom.xml"));
    }
    assertThat(maven(project, "process-sources")).contains("pekko-raft " + ProductVersion.get());
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_scala_application_gets_an_answer_from_its_group(Release release) throws IOException {
    Path project = project(release, SCALA_SHOP);
    assertThat(maven(project, "process-classes")).contains("apples: Success(5)");
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_journal_works_beside_kafka_streams(Release release) throws IOException {
    Path project = project(release, "other-libraries");
    maven(project, "package");
    Path target = project.resolve("journal-first/target");
    String path =
        target.resolve("classes")
            + File.pathSeparator
            + Files.readString(target.resolve("class-path"));
    Program shop = Program.java(path, "shop.Shop", List.of(QUICK, "-Djava.io.tmpdir=" + directory));
    assertThat(alone(shop).with("streams", "journal").output().lines())
        .contains("streams: 2", "journal: 1");
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_carts_store_an_item_and_their_projection_counts_it(Release release) throws IOException {
    Path project = project(release, "carts");
    if (release == Release.V0_6_0) {
      manageAllOfPekkoHttp(project.resolve("pom.xml"));
    }
    maven(project, "package");
    int port = FreePorts.takeConsecutive(3);
    RunningProgram carts =
        start(
            Program.of("bash", project.resolve("run"))
                .variable("JAVA_HOME", System.getProperty("java.home"))
                .variable("JAVA_TOOL_OPTIONS", "-Dpekko-raft.downing.stop-after=20s")
                .variable("CARTS_PORT", FreePorts.takeConsecutive(3))
                .variable("CARTS_MANAGEMENT_PORT", FreePorts.takeConsecutive(3))
                .variable("CARTS_HTTP_PORT", port));
    carts.awaitOutput("Try this");
    String cart = "200 {\"items\":{\"tea\":2}}";
    assertThat(answer(carts, "PUT", port, "/carts/ann/tea", "quantity=2")).isEqualTo(cart);
    assertThat(answer(carts, "GET", port + 1, "/carts/ann", "")).isEqualTo(cart);
    Waiting.until(
        "the projection has counted the item",
        () -> answer(carts, "GET", port + 2, "/products/tea", "").equals("200 {\"inCarts\":2}"),
        carts::output);
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_singleton_answers_all_three_nodes(Release release) throws IOException {
    Path project = project(release, "singleton");
    maven(project, "package");
    RunningProgram nodes =
        start(
            Program.of("bash", project.resolve("run"))
                .variable("JAVA_HOME", System.getProperty("java.home"))
                .variable("SINGLETON_PORT", FreePorts.takeConsecutive(3)));
    List.of("a", "b", "c").forEach(id -> nodes.awaitOutput("Node " + id + " gets answers"));
  }

  /** Takes the changelog's upgrade step for a POM that was copied from the carts. */
  private static void manageAllOfPekkoHttp(Path pom) throws IOException {
    String end = "    </dependencies>\n  </dependencyManagement>";
    String managed =
        "<dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_2.13</artifactId><version>1.3.0</version></dependency>";
    Files.writeString(pom, Files.readString(pom).replace(end, managed + end));
  }

  /** Takes the changelog's upgrade step for a POM that depends on {@code pekko-raft-server}. */
  private static void renameTheServer(Path pom) throws IOException {
    Files.writeString(
        pom, Files.readString(pom).replace(">pekko-raft-server<", ">pekko-raft-server-app<"));
  }

  private static List<String> projects(Release release) {
    return ReleaseBuild.directories(release, PROJECTS, "pom\\.xml");
  }

  private static String name(String project) {
    return project.substring(project.lastIndexOf('/') + 1);
  }

  /**
   * Returns the example project whose name matches the pattern, changed to use the current version
   * of pekko-raft. Exports all projects of the release, because one may use the sources of another.
   */
  private Path project(Release release, String pattern) throws IOException {
    List<String> paths = new ArrayList<>(projects(release));
    List<String> named = paths.stream().filter(path -> name(path).matches(pattern)).toList();
    assertThat(named).as("the project %s of %s", pattern, release).hasSize(1);
    paths.add("pom.xml");
    Path sources = directory.resolve("release");
    ReleaseBuild.export(release, paths, sources);
    String root = Files.readString(sources.resolve("pom.xml"));
    Files.delete(sources.resolve("pom.xml"));
    Path project = sources.resolve(named.get(0));
    try (Stream<Path> files = Files.walk(project)) {
      for (Path pom : files.filter(file -> file.endsWith("pom.xml")).toList()) {
        String text =
            Files.readString(pom)
                .replace(">" + property(root, "version") + "<", ">" + ProductVersion.get() + "<");
        // The POM has placeholders for the versions of plugins and libraries. Fill them in from the
        // root POM, as the release's build did.
        Files.writeString(
            pom,
            Pattern.compile("@([a-z.]+)@")
                .matcher(text)
                .replaceAll(at -> property(root, at.group(1))));
      }
    }
    return project;
  }

  private static String property(String pom, String name) {
    Matcher value = Pattern.compile("<" + Pattern.quote(name) + ">(.*?)<").matcher(pom);
    assertThat(value.find()).as(name).isTrue();
    return value.group(1);
  }

  private String maven(Path project, String phase) {
    return build.maven(project, List.of(phase));
  }

  private static Program jar(Path project) {
    return Program.ofJdk("java")
        .with("-Xmx256m", QUICK, "-jar", project.resolve("target/application.jar"));
  }

  /** Configures a shop that is the only member of its group. */
  private Program alone(Program shop) {
    return shop.variable("SHOP_PORT", FreePorts.take())
        .variable("SHOP_DATA", directory.resolve("data"));
  }

  private RunningProgram start(Program program) {
    RunningProgram started = program.start();
    running.add(started);
    return started;
  }

  /** Repeats a request while the answer is 503, and returns the status and the body. */
  private String answer(RunningProgram server, String method, int port, String path, String form) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .method(method, HttpRequest.BodyPublishers.ofString(form))
            .timeout(Duration.ofMinutes(1))
            .build();
    List<String> answers = new ArrayList<>();
    Waiting.until(
        "an answer to " + request,
        () -> {
          HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
          answers.add(answer.statusCode() + " " + answer.body());
          return answer.statusCode() != 503;
        },
        server::output);
    return answers.get(answers.size() - 1);
  }
}
