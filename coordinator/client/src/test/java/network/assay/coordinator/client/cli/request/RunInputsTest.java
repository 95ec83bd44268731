package network.assay.coordinator.client.cli.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.image.ImageManifest;
import network.assay.contracts.protocol.image.ImagePlatform;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.coordinator.client.FakeCoordinator;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OrderStore;
import network.assay.coordinator.client.SealWish;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the commands send, sign and say for users' files, up to the order. */
class RunInputsTest {
  private static final String IMAGE = "--image=" + FakeCoordinator.IMAGE;

  @TempDir private Path folder;
  private FakeCoordinator coordinator;
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();
  private String orders = "orders";

  @BeforeEach
  void start() throws IOException {
    coordinator = new FakeCoordinator();
    coordinator.offer(Address.fromHex("0x" + "d1".repeat(20)), 900_000);
    Files.write(folder.resolve("book.json"), FakeCoordinator.AT.toJson());
    Files.writeString(folder.resolve("key"), "0x" + "11".repeat(32));
  }

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private int execute(List<String> words) {
    out = new StringWriter();
    err = new StringWriter();
    return ConsumerCommand.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), words.toArray(String[]::new));
  }

  /** Runs until the first look at the order, which this coordinator never finishes. */
  private String run(String... words) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "run",
                "--wait-s=0",
                "--coordinator=" + coordinator.url(),
                "--deployment=" + folder.resolve("book.json"),
                "--key=" + folder.resolve("key"),
                "--orders=" + folder.resolve(orders)));
    all.addAll(List.of(words));
    assertThat(execute(all)).as(err.toString()).isEqualTo(3);
    assertThat(out.toString()).isEmpty();
    return err.toString();
  }

  private ContainerJob ordered() {
    String spec =
        new OrderStore(folder.resolve("orders"))
            .find(coordinator.taken().getLast().orderHash)
            .spec();
    return JobSpec.parse(spec.getBytes(UTF_8)).container().orElseThrow();
  }

  private String textOfTwoJobs() throws IOException {
    String lines =
        IntStream.range(0, 1_400).mapToObj(i -> "item " + i).collect(Collectors.joining("\n\n"));
    return "--text=" + Files.writeString(folder.resolve("many.txt"), lines);
  }

  @Test
  void aLimitThatDoesNotCoverAllPartsPaysForNone() throws IOException {
    assertThat(run(textOfTwoJobs(), "--max-price=1.70")).contains("NO_OFFER", "2 jobs", "$0.85");
    assertThat(coordinator.taken()).isEmpty();
  }

  @Test
  void anInterruptedPartIsResumedAndNotOrderedAgain() throws IOException {
    assertThat(run(textOfTwoJobs(), "--max-price=2")).contains("Part 1 of 2: order", "STILL_OPEN");
    assertThat(run(textOfTwoJobs(), "--max-price=5")).contains("resuming", "STILL_OPEN");
    assertThat(coordinator.taken()).hasSize(1);
  }

  @Test
  void aRepeatFromAnotherFolderWarnsBeforeItPays() throws IOException {
    run(textOfTwoJobs(), "--max-price=2");
    orders = "other";

    assertThat(run(textOfTwoJobs(), "--max-price=2"))
        .containsSubsequence(
            "already ordered from another folder", "--orders", "Part 1 of 2: order");
  }

  @Test
  void anInterruptedPartIsNotOrderedAgainThroughAnotherCoordinator() throws IOException {
    run(textOfTwoJobs(), "--max-price=2");
    FakeCoordinator first = coordinator;
    try (FakeCoordinator second = new FakeCoordinator()) {
      second.offer(Address.fromHex("0x" + "d2".repeat(20)), 900_000);
      coordinator = second;
      assertThat(run(textOfTwoJobs(), "--max-price=2"))
          .contains("OTHER_COORDINATOR", first.url().toString());
      assertThat(second.taken()).isEmpty();
    } finally {
      coordinator = first;
    }
    assertThat(run(textOfTwoJobs(), "--max-price=2")).contains("resuming");
    assertThat(first.taken()).hasSize(1);
  }

  @Test
  void aPartThatWasSignedButNotTakenIsSentAgain() throws IOException {
    coordinator.refuses = true;
    String first = run(textOfTwoJobs(), "--max-price=2");
    coordinator.refuses = false;
    assertThat(run(textOfTwoJobs(), "--max-price=2")).contains("resuming");
    assertThat(coordinator.taken()).hasSize(1);
    assertThat(first).contains(coordinator.taken().getFirst().orderHash);
  }

  @Test
  void linesThatBecomeOnePassageAreMentioned() {
    assertThat(run("--text=" + TestInputs.path("consumer/lines.txt"), "--max-price=1"))
        .contains("1 passage in 3 lines", "--split lines");
  }

  @Test
  void aContainersOutputIsShownOnceAndItsFilesAreOptional() {
    assertThat(run(IMAGE, "--max-price=1", "--env=MAX_TOKENS=abc", "--", "echo", "hello"))
        .containsOnlyOnce("half done")
        .contains("anyone can read the value of MAX_TOKENS")
        .doesNotContain("abc\n");
    assertThat(ordered().has(ContainerFeature.OPTIONAL_OUTPUTS)).isTrue();
  }

  @Test
  void gradeAttestedIsOrderedOrRefusedButNeverDropped() {
    assertThat(run(IMAGE, "--grade=attested", "--max-price=1/h", "--", "echo", "hello"))
        .contains("ATTESTED_NEEDS_FIXED_PRICE");
    coordinator.knowsFeatures = false;
    String _ = run(IMAGE, "--grade=attested", "--max-price=1", "--", "echo", "hello");
    assertThat(coordinator.taken()).isEmpty();

    coordinator.knowsFeatures = true;
    assertThat(run(IMAGE, "--grade=attested", "--max-price=1", "--", "echo", "hello"))
        .contains("without your acceptance");
    assertThat(ordered().has(ContainerFeature.ATTESTED)).isTrue();
  }

  @Test
  void aCoordinatorOfTheFirstReleaseGetsItsOwnFormat() {
    coordinator.knowsFeatures = false;
    assertThat(run(IMAGE, "--max-price=1", "--", "echo", "hello")).contains("/assay/out/result");
    assertThat(ordered().features()).isEmpty();
    assertThat(ordered().outputs())
        .containsExactly(new ContainerJob.Output("result", 1, 64L << 20));
  }

  @Test
  void aFileThatTheCommandNamesIsListedUnlessUploadsAreOff() {
    assertThat(run(IMAGE, "--max-price=1", "--", "cat", "pom.xml"))
        .contains("as /assay/in/pom.xml", "--no-upload");
    assertThat(ordered().argv()).containsExactly("cat", "/assay/in/pom.xml");
    assertThat(run(IMAGE, "--max-price=1", "--no-upload", "--", "cat", "pom.xml"))
        .doesNotContain("pom.xml");
    assertThat(ordered().argv()).containsExactly("cat", "pom.xml");
  }

  @Test
  void aFolderIsSentWithoutKeysHiddenFilesAndLinksThatLeaveIt() throws IOException {
    Path data = Files.createDirectories(folder.resolve("data/my notes"));
    Files.writeString(data.resolve("résumé.txt"), "text");
    Files.writeString(data.resolve(".env"), "TOKEN=1");
    Files.createSymbolicLink(data.resolve("link"), Path.of("pom.xml").toAbsolutePath());
    assertThat(run(IMAGE, "--max-price=1", "--input=all=" + folder, "--output=out dir/"))
        .contains("(4 B) as /assay/in/all/data/my notes/résumé.txt", "holds your keys", "hidden")
        .doesNotContain("in/all/key", "notes/.env\n", "notes/link\n");
    assertThat(ordered().outputs())
        .extracting(ContainerJob.Output::path)
        .containsExactly("out dir");
    assertThat(
            run(IMAGE, "--max-price=1", "--input=" + folder)
                .lines()
                .filter(line -> line.contains("/orders")))
        .isNotEmpty()
        .allMatch(line -> line.startsWith("Not sent"));
    assertThat(run(IMAGE, "--max-price=1", "--input=" + folder.resolve("key")))
        .startsWith("PRIVATE_INPUT");
  }

  @Test
  void aLinkToAHiddenFileIsNotSent() throws IOException {
    Path data = Files.createDirectories(folder.resolve("data/.git")).resolve("..").normalize();
    for (String target : List.of(".env", ".git/config", "plain")) {
      Files.writeString(data.resolve(target), "text");
      Files.createSymbolicLink(data.resolve("to-" + target.replace('/', '-')), Path.of(target));
    }
    assertThat(run(IMAGE, "--max-price=1", "--input=" + data))
        .contains("as /assay/in/data/to-plain")
        .doesNotContain("as /assay/in/data/to-.");
  }

  @Test
  void nothingInTheOrdersFolderIsSent() throws IOException {
    Path audit = Files.createDirectories(folder.resolve("orders/audit"));
    Path kept = Files.writeString(audit.resolve("earlier.input"), "text");
    assertThat(run(IMAGE, "--max-price=1", "--input=" + folder))
        .contains("book.json")
        .doesNotContain("earlier.input");
    assertThat(run(IMAGE, "--max-price=1", "--input=" + kept)).startsWith("PRIVATE_INPUT");
  }

  @Test
  void anAuditTakesNoSecret() {
    assertThat(run(IMAGE, "--max-price=1", "--audit", "--secret=PATH", "--", "env"))
        .contains("AUDIT_SECRETS");
    assertThat(coordinator.taken()).isEmpty();
    assertThat(folder.resolve("orders/audit")).doesNotExist();
  }

  @Test
  void aCredentialThatCannotBeSealedIsRefusedBeforePayment() throws IOException {
    String token = "--env=HF_TOKEN=s3cret";
    String retried =
        Files.readString(TestInputs.path("consumer/habits.yaml"))
            .replace("max: 0.50", "max: 1.00, attemptsMax: 2");
    String file = Files.writeString(folder.resolve("job.yaml"), retried).toString();

    assertThat(run(IMAGE, "--max-price=3", token, "--grade=replicated"))
        .containsPattern("CANNOT_REPLICATE.*--public-env");
    assertThat(run(IMAGE, "--max-price=1", token, "--audit"))
        .containsPattern("AUDIT_SECRETS.*--public-env");
    assertThat(run(IMAGE, "--max-price=1", token + "\n2", "--audit")).contains("AUDIT_SECRETS");
    assertThat(run(IMAGE, "--max-price=1", token + "\n2", "--grade=attested"))
        .containsPattern("CANNOT_SEAL.*--public-env");
    assertThat(run(file, "--with-image=" + FakeCoordinator.IMAGE, "--input=text=pom.xml", token))
        .containsPattern("CANNOT_RETRY_SEALED.*--public-env");
    // This coordinator has no device with an input key.
    assertThat(run(IMAGE, "--max-price=1", token))
        .contains("NO_OFFER", "HF_TOKEN", "--public-env")
        .doesNotContain("s3cret");
    assertThat(coordinator.taken()).isEmpty();
  }

  @Test
  void aCredentialIsPublishedOnlyIfItsNameIsAllowed() {
    assertThat(run(IMAGE, "--max-price=1", "--env=HF_TOKEN=a=b", "--public-env=HF_TOKEN"))
        .contains("anyone can read the value of HF_TOKEN");

    assertThat(ordered().env()).isEqualTo(Map.of("HF_TOKEN", "a=b"));
    assertThat(ordered().isSealed()).isFalse();
  }

  @Test
  void everyVariableOfAFileIsListedAsSealedOrPublic() throws IOException {
    String compose =
        "services: {app: {image: '%s', environment: {A: 1, discovery.type: single}}}"
            .formatted(FakeCoordinator.IMAGE);
    String file = Files.writeString(folder.resolve("compose.yaml"), compose).toString();

    assertThat(run(file, "--max-price=3", "--grade=replicated", "--public-env=discovery.type"))
        .contains("can read them: discovery.type.\n", "anyone can read the value of A,")
        .contains("--public-env has no effect on discovery.type.")
        .containsPattern("CANNOT_REPLICATE.*a dot");
  }

  @Test
  void anOptionWithoutAnEffectGetsAWarning() {
    assertThat(run(IMAGE, "--max-price=1", "--public-env=HF_TOKN", "--replicas=2"))
        .contains("--public-env has no effect on HF_TOKN.", "--replicas and --alike are ignored");
    assertThat(coordinator.taken()).hasSize(1);
    assertThat(run(IMAGE, "--max-price=1", "--env=A=1", "--public-env=A"))
        .doesNotContain("no effect", "ignored");
  }

  @Test
  void aVariableWithoutAValueTakesTheShells() {
    run(IMAGE, "--max-price=1", "--env=PATH", "--env=HOME=");

    assertThat(ordered().env())
        .containsOnly(Map.entry("PATH", System.getenv("PATH")), Map.entry("HOME", ""));
    assertThat(run(IMAGE, "--max-price=1", "--env=NOT_SET")).contains("--env NOT_SET", "Export");
    assertThat(run(IMAGE, "--max-price=1", "--env=s3cret"))
        .contains("Export")
        .doesNotContain("s3cret");
    assertThat(coordinator.taken()).hasSize(1);
  }

  @Test
  void theRegistryLoginIsNotAnOrdinarySecret() {
    String name = ContainerSecrets.REGISTRY_LOGIN;
    ImageChoice image = ImageChoice.of(FakeCoordinator.IMAGE, _ -> {});
    assertThatThrownBy(() ->
            CommandLine.populateCommand(new ContainerOptions(), "--secret=" + name)
                .secrets(image, Map.of(name, "localhost=me:pw")))
        .hasMessageContaining("--registry-login");
  }

  @Test
  void aSecretTravelsOnlyInTheSealedInput() {
    ContainerOptions options = CommandLine.populateCommand(new ContainerOptions(), "--secret=PATH");
    ImageChoice image = ImageChoice.of(FakeCoordinator.IMAGE, _ -> {});
    JobRequest request =
        new ContainerRequest(options, _ -> false, _ -> {})
            .pack(
                ContainerOptions.defaultJob(image, List.of("env")),
                image,
                Map.of(),
                Optional.empty(),
                ContainerSetup.NONE,
                BigInteger.ONE);
    assertThat(request.seal()).contains(SealWish.TO_DEVICE);
    assertThat(request.container().orElseThrow().env()).isEmpty();
    assertThat(ContainerSecrets.of(FilePackage.readInput(request.input())))
        .containsExactly(Map.entry("PATH", System.getenv("PATH")));
    assertThatThrownBy(() ->
            CommandLine.populateCommand(new ContainerOptions(), "--secret=TOKEN=s3cret")
                .secrets(image, Map.of()))
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void aJobThatNoDeviceTakesIsRefusedBeforeItIsSigned() {
    assertThat(run(IMAGE, "--max-price=1", "--env=1 bad=x", "--", "env")).contains("INVALID_SPEC");
    assertThat(folder.resolve("orders")).doesNotExist();
  }

  @Test
  void optionsTakePrecedenceOverAFile() throws IOException {
    Path compose = TestInputs.path("consumer/compose.yaml");
    String image = "--with-image=" + FakeCoordinator.IMAGE;
    assertThat(run(compose.toString(), image)).contains("--max-price");
    assertThat(run(compose.toString(), image, "--max-price=1", "--time=1h30m", "--memory=1g"))
        .contains("1 GiB of memory", "5400 s", "STILL_OPEN");
    assertThat(ordered().has(ContainerFeature.KEEP_ENTRYPOINT)).isTrue();
    String input = "--input=text=" + Files.writeString(folder.resolve("text"), "words");
    String habits = TestInputs.path("consumer/habits.yaml").toString();
    assertThat(run(habits, image, input)).contains("NO_OFFER");
    assertThat(run(habits, image, input, "--max-price=$1")).contains("STILL_OPEN");
  }

  @Test
  void aTagIsResolvedAndShownAndRootsAreComputed() throws IOException {
    String[] platform = ImagePlatform.DEFAULT.toString().split("/", -1);
    byte[] config =
        "{\"os\":\"%s\",\"architecture\":\"%s\"}"
            .formatted(platform[0], platform[1])
            .getBytes(UTF_8);
    byte[] manifest =
        """
        {"config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"%s","size":%d},
         "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar+gzip","digest":"%s","size":7}]}
        """
            .formatted(ImageManifest.digestOf(config), config.length, FakeCoordinator.IMAGE)
            .getBytes(UTF_8);
    HttpServer registry =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    registry.createContext(
        "/v2/python/",
        exchange -> {
          byte[] body = exchange.getRequestURI().getPath().contains("/blobs/") ? config : manifest;
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    registry.start();
    try {
      String name = "127.0.0.1:" + registry.getAddress().getPort() + "/python";
      resolves(name, ImageManifest.digestOf(manifest));
    } finally {
      registry.stop(0);
    }
  }

  private void resolves(String name, String digest) throws IOException {
    String habits = Files.readString(TestInputs.path("consumer/habits.yaml"));
    assertThat(habits).contains("image: python:3.12");
    Path spec =
        Files.writeString(
            folder.resolve("spec"), habits.replace("image: python", "image: " + name));
    String input = "--input=text=" + Files.writeString(folder.resolve("text"), "words");
    assertThat(execute(List.of("job", "validate", spec.toString(), input, "--resolve"))).isZero();
    assertThat(out.toString()).isEqualTo(spec + ": good\n");
    assertThat(err.toString())
        .contains(name + "@" + digest, ContentRoot.of("words".getBytes(UTF_8)) + " and 5 bytes");

    assertThat(run(spec.toString(), input, "--max-price=1")).contains(name + "@" + digest);
    assertThat(ordered()).extracting("imageName", "image").containsExactly(name, digest);
    assertThat(run("--image=" + name + "-missing:1", "--max-price=1"))
        .startsWith("IMAGE_NOT_RESOLVED");
  }
}
