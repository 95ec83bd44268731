package network.assay.testchain.acceptance.rentals;

import static network.assay.testchain.acceptance.rentals.ServiceNetwork.await;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.curl;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.drain;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.folder;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.image;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.keep;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.listed;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.market;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.serve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import network.assay.testchain.fixtures.TestInputs;
import tools.jackson.databind.JsonNode;

/** What a Compose file declares as lasting outlives its machine. */
final class LastingDataStories {
  private static final String STATE =
      TestInputs.path("machines/compose-state/compose.yaml").toString();

  private LastingDataStories() {}

  private static String[] options(String image, String... more) {
    Stream<String> fixed =
        Stream.of("--with-image=" + image, "--with-image=db=" + image, "--disk=200Mi");
    return Stream.concat(Stream.of(more), fixed).toArray(String[]::new);
  }

  static void ofARental() {
    String[] words = options(image("busybox", "/bin/sh"), STATE, "--volume=cv", "--time=10m");
    ContainerMarket.Machine first = market.rent(words);
    first.ssh(
        "cd /srv; echo kept >state/db; rm data/seed; until [ -s named/starts ]; do sleep 1; done");
    assertThat(market.stop(first)).contains("The volume is saved.");

    ContainerMarket.Ran again = market.assay("rent --json --max-price=1/h", words).succeeded();

    assertThat(again.notes())
        .contains("Saved in the volume cv: /workspace, named, store, ./data, ./state.")
        .contains("Reserving space for a volume of 200 MiB.")
        .doesNotContain("in its result");
    ContainerMarket.Machine second = ContainerMarket.machine(again.json());
    assertThat(second.ssh("cat /srv/state/db; ls /srv/data")).isEqualTo("kept\nstarts\n");
    market.stop(second);
  }

  /** Each of four rentals finds another mix of local edits and files that a machine wrote. */
  static void ofLocalEdits() throws IOException {
    Path project = folder.resolve("edits");
    Shell.run("cp", "-r", Path.of(STATE).getParent().toString(), project.toString());
    String[] words =
        options(
            image("busybox", "/bin/sh"), project + "/compose.yaml", "--volume=ev", "--time=10m");
    ContainerMarket.Machine first = market.rent(words);
    first.ssh("echo trained >/srv/data/model; echo rows >/srv/state/db");
    assertThat(market.assay("rent volume delete ev").notes()).contains("VOLUME_IN_USE");
    market.stop(first);

    Files.writeString(project.resolve("data/seed"), "edited\n");
    Files.writeString(Files.createDirectories(project.resolve("state")).resolve("late"), "late\n");
    ContainerMarket.Machine second = market.rent(words);
    assertThat(second.ssh("cd /srv/state; cat db late")).isEqualTo("rows\nlate\n");
    assertThat(second.ssh("cd /srv/data; cat seed model; echo theirs >seed"))
        .isEqualTo("edited\ntrained\n");
    market.stop(second);

    Files.writeString(project.resolve("data/seed"), "mine\n");
    Files.writeString(project.resolve("data/added"), "added\n");
    ContainerMarket.Ran third = market.assay("rent --json --max-price=1/h", words).succeeded();
    assertThat(third.notes()).contains("Warning: it starts in 15 s", "Your files were not copied");
    assertThat(third.json().path("warnings").toString())
        .contains("not copied to /srv/data", "--overwrite");
    assertThat(
            ContainerMarket.machine(third.json())
                .ssh("cd /srv/data; cat seed /assay/in/.not-copied; ls added 2>&1 || true"))
        .startsWith("theirs\n/srv/data/seed\n")
        .contains("No such file");
    market.stop(ContainerMarket.machine(third.json()));

    ContainerMarket.Machine fourth =
        ContainerMarket.machine(
            market
                .assay("rent --json --max-price=1/h --overwrite=/srv/data", words)
                .succeeded()
                .json());
    assertThat(fourth.ssh("cd /srv/data; cat seed added model"))
        .isEqualTo("mine\nadded\ntrained\n");
    market.stop(fourth);

    assertThat(storedBytes("ev")).singleElement().matches(bytes -> bytes > 0);
    market.assay("rent volume delete ev").succeeded();
    assertThat(storedBytes("ev")).isEmpty();
  }

  private static List<Long> storedBytes(String volume) {
    return market
        .assay("rent volume --json")
        .succeeded()
        .json()
        .path("volumes")
        .valueStream()
        .filter(each -> each.path("name").asString().equals(volume))
        .map(each -> each.path("storedBytes").asLong())
        .toList();
  }

  static void ofAService() {
    String image = image("busybox", "/bin/sh");
    assertThat(market.assay("rent --max-price=1/h --volume=cs@service --image=" + image).notes())
        .contains("Only a service's default volume");
    JsonNode service = serve("cs", options(image, STATE, "--public"));
    String address = service.path("address").asString();
    assertThat(service.path("volume").asString()).isEqualTo("cs@service");
    assertThat(curl(address + "/data/seed").output())
        .isEqualTo(contentOf(Path.of(STATE).resolveSibling("data/seed").toFile()));
    assertThat(market.assay("serve update cs --replicas=2").notes()).contains("Add --no-volume");

    assertThat(market.assay("serve update cs --port=8008").notes())
        .contains("no program on port 8008. Nothing was changed");
    assertThat(market.assay("serve update cs --health=/typo --memory=300Mi").notes())
        .contains("fails the new health check", "Nothing was changed");
    assertThat(market.assay("serve update cs --volume-size=1Ti").notes())
        .contains("QUOTA_EXCEEDED");
    assertThat(market.assay("serve update cs --env=VERSION=2").succeeded().notes())
        .contains("down until its next machine is healthy")
        .doesNotContain("no longer see", "not copied");

    for (String place : List.of("named", "data", "state")) {
      assertThat(curl(address + "/" + place + "/starts").output()).as(place).hasLineCount(2);
    }
    market.assay("serve stop cs").succeeded();
    assertThat(market.restic("cs@service", "dump latest /store/starts")).contains("clean");

    String offer = "serve plain --exit-when-ready --max-price=0.50/h --budget=5 --public";
    assertThat(market.assay(offer, options(image, STATE, "--replicas=2", "--gpus=8")).notes())
        .contains("replicas cannot share a volume");
  }

  /**
   * The update renames a folder, edits a file that seeded the volume, and has a new health path.
   */
  static void ofAnEditedFile() throws IOException {
    Path project = folder.resolve("edited");
    Shell.run("cp", "-r", Path.of(STATE).getParent().toString(), project.toString());
    Path file = project.resolve("compose.yaml");
    JsonNode service =
        serve("ed", options(image("busybox", "/bin/sh"), file.toString(), "--public"));
    String address = service.path("address").asString();

    Files.writeString(file, Files.readString(file).replace("/state", "/fresh"));
    Files.writeString(project.resolve("data/seed"), "edited");
    assertThat(
            market
                .assay("serve update ed --health=/fresh/starts", file.toString())
                .succeeded()
                .notes())
        .doesNotContain("not copied", "cannot copy edits")
        .contains("Warning: the program will no longer see its files in /srv/state")
        .contains("Warning: The running machine fails the new health check");

    assertThat(curl(address + "/data/seed").output()).isEqualTo("edited");
    market.assay("serve stop ed").succeeded();
    assertThat(market.restic("ed@service", "ls latest")).containsPattern("state.*/starts");
  }

  /** The update adds a file with which no revision starts, and edits another. */
  static void ofAFailedUpdate() throws IOException {
    Path project = Files.createDirectories(folder.resolve("rollback/conf")).getParent();
    Files.writeString(project.resolve("conf/index.html"), "first");
    Path file =
        Files.writeString(
            project.resolve("compose.yaml"),
            """
            services:
              web:
                image: busybox:stable
                ports: ["8000:8000"]
                volumes: ["./conf:/srv"]
                command: [sh, -c, "date >>/srv/starts; test ! -e /srv/bad.conf && exec httpd -f -p 8000 -h /srv"]
            """);
    String image = "--with-image=" + image("busybox", "/bin/sh");
    JsonNode service = serve("back", file.toString(), image, "--disk=200Mi", "--public");
    String address = service.path("address").asString();

    Files.writeString(project.resolve("conf/index.html"), "second");
    Files.writeString(project.resolve("conf/bad.conf"), "broken");
    assertThat(market.assay("serve update back", file.toString()).notes())
        .contains("The update failed");

    await("the earlier revision", 3)
        .untilAsserted(() -> assertThat(curl(address + "/index.html").output()).isEqualTo("first"));
    assertThat(curl(address + "/starts").output().lines()).hasSizeGreaterThan(2);

    // The program has written "starts", so this edit is a conflict.
    keep("back");
    Files.delete(project.resolve("conf/bad.conf"));
    Files.writeString(project.resolve("conf/starts"), "mine");
    assertThat(market.assay("serve update back", file.toString()).succeeded().notes())
        .containsSubsequence(
            "it starts in 15 s, unless you run assay serve stop. Your files were not copied to /srv",
            "Warning: Your files were not copied to /srv")
        .doesNotContain("The update failed");

    Files.writeString(project.resolve("conf/bad.conf"), "broken");
    assertThat(market.assay("serve update back --overwrite=/srv", file.toString()).notes())
        .contains("The update failed");
    await("the earlier revision", 3)
        .untilAsserted(() -> assertThat(curl(address + "/index.html").output()).isEqualTo("first"));
    assertThat(curl(address + "/starts").output()).doesNotContain("mine");
    market.assay("serve stop back").succeeded();
  }

  /**
   * As in release 0.5.0, such a service runs, and each of its machines starts with empty folders.
   */
  static void ofAServiceWithoutAVolume(String name, String warning, String... more) {
    String[] words =
        Stream.concat(Stream.of(STATE, "--public"), Stream.of(more)).toArray(String[]::new);
    ContainerMarket.Ran started =
        ServiceNetwork.start(name, options(image("busybox", "/bin/sh"), words));

    assertThat(started.notes()).contains(warning, "Lost with each machine: ", "named");
    assertThat(started.json().path("volume").asString("")).isEmpty();
    assertThat(curl(started.json().path("address").asString() + "/named/starts").output())
        .hasLineCount(1);
    market.assay("serve stop", name).succeeded();
  }

  static void ofPostgres() throws Exception {
    String file = TestInputs.path("machines/postgres/compose.yaml").toString();
    JsonNode service =
        serve("pg", options(postgresImage(), file, "--public", "--health=/cgi-bin/rows"));
    Rows rows = new Rows(service.path("address").asString());
    keep("pg");

    var update =
        CompletableFuture.supplyAsync(
            () -> market.assay("serve update pg --env=VERSION=2"), Thread::startVirtualThread);
    await("the update", 5).until(() -> rows.add() && update.isDone());
    assertThat(update.get().succeeded().notes())
        .containsPattern("assay-\\w+: Its programs are ending|assay-\\w+: .*volume");
    String provider = healthyProvider().orElseThrow();
    drain(provider, "--end-rentals-in=1h");
    try {
      await("the move", 5)
          .until(() ->
              rows.add() && healthyProvider().filter(now -> !now.equals(provider)).isPresent());
    } finally {
      drain(provider, "--undo");
    }

    await("a last row", 1).until(rows::add);
    assertThat(rows.stored).containsAll(rows.committed);
    assertThat(rows.committed).hasSizeGreaterThan(3).hasSizeLessThan(rows.sent);
    market.assay("serve stop pg").succeeded();
  }

  private static Optional<String> healthyProvider() {
    return listed("pg")
        .path("machines")
        .valueStream()
        .filter(machine -> machine.path("healthy").asBoolean())
        .map(machine -> machine.path("provider").asString())
        .findFirst();
  }

  /** Debian's programs, at a path without their version. */
  private static String postgresImage() throws IOException {
    String bin =
        Shell.tryRun("sh", "-c", "ls -d /usr/lib/postgresql/*/bin | tail -n 1").output().strip();
    assumeTrue(Files.exists(Path.of(bin, "postgres")), "Install the package postgresql.");
    Path root = folder.resolve("postgres-root");
    Files.createSymbolicLink(
        Files.createDirectories(root.resolve("bin")).resolve("pg"), Path.of(bin));
    String home = bin.replace("/bin", "");
    String script =
        "IMAGE_ROOT=$0 $1 $2 $3/bin/postgres $3/bin/initdb $3/bin/psql $3/lib/plpgsql.so $3/lib/dict_snowball.so $4 /usr/share/zoneinfo";
    return Shell.run(
            "sh",
            "-c",
            script,
            root.toString(),
            "../../docs/examples/image.sh",
            folder.resolve("images/postgres").toString(),
            home,
            home.replace("/lib/", "/share/"))
        .strip();
  }

  /** A client that keeps adding rows, also while the service is down. */
  private static final class Rows {
    private final String address;
    private final List<String> committed = new ArrayList<>();
    private List<String> stored = List.of();
    private int sent;

    Rows(String address) {
      this.address = address;
    }

    boolean add() {
      String number = Integer.toString(++sent);
      Shell.Ran ran = curl("--fail", address + "/cgi-bin/rows?" + number);
      if (ran.exitCode() == 0) {
        committed.add(number);
        stored = ran.output().lines().toList();
      }
      return ran.exitCode() == 0;
    }
  }
}
