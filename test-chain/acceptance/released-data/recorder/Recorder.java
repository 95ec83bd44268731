package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs a release's network in the working folder, and stops it with every kind of record stored.
 */
abstract class Recorder {
  static final JsonMapper JSON = JsonMapper.shared();
  static final Path FOLDER = Path.of("").toAbsolutePath();
  static final BigInteger PRICE = BigInteger.valueOf(100_000);
  static final MarketParams MARKET = MarketParams.development().challengedFor(45);
  static final BiFunction<Path, Address, TestChain> ANVIL =
      (data, funder) -> TestChain.start(TestChain.Kind.ANVIL, data, funder);

  final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
  Devnet devnet;

  abstract Devnet prepare(List<ProviderSetup> providers) throws Exception;

  abstract void startRoles() throws Exception;

  /** Runs a consumer's command line, and returns its exit code. */
  abstract int consumer(PrintWriter out, PrintWriter err, String[] words);

  /** Adds the records that only this release has, just before the chain stops. */
  void finish(Answers answers) throws Exception {}

  /** The server becomes the coordinator's and the failover pair's. */
  final void record(String jdbcUrl, String user, String password) throws Exception {
    PublicKeys.write(FOLDER);
    String server = jdbcUrl.substring(0, jdbcUrl.lastIndexOf('/') + 1);
    Map<String, String> login = Map.of("PGUSER", user, "PGPASSWORD", password);
    for (String name : List.of("coordinator", "pair")) {
      run(login, "psql", server.substring(5) + "postgres", "-c", "CREATE DATABASE " + name);
    }
    try (Devnet running = prepare(Jobs.providers())) {
      devnet = running;
      configure(server, user);
      startRoles();
      Answers answers = new Answers(this);
      Jobs jobs = new Jobs(this, answers);
      jobs.buy();
      finish(answers);
      anvil("anvil_setIntervalMining", 0);
      Thread.sleep(Duration.ofSeconds(10)); // Every role reads the last block.
      answers.write();
    }
    for (String name : List.of("coordinator", "pair")) {
      run(login, "pg_dump", "--inserts", "-O", "-f", name + ".sql", server.substring(5) + name);
    }
  }

  private void configure(String server, String user) {
    String password = FOLDER.resolve("database/password").toString();
    edit(
        devnet.layout().coordinatorConfig(),
        Map.of(
            "databaseUrl",
            server + "coordinator",
            "databasePasswordFile",
            password,
            "webhooksToPrivateHosts",
            true,
            "acceptWindowS",
            60));
    for (int i = 0; i < 2; i++) {
      edit(
          devnet.layout().oracleConfig(i),
          Map.of("api", Map.of("listen", "127.0.0.1:" + (Answers.FIRST_API_PORT + i))));
    }
    edit(
        devnet.layout().oracleConfig(1),
        Map.of(
            "pair",
            Map.of("databaseUrl", server + "pair", "user", user, "passwordFile", password)));
  }

  private static void edit(Path config, Map<String, Object> values) {
    ObjectNode added = JSON.valueToTree(values);
    JSON.writeValue(config, ((ObjectNode) JSON.readTree(config)).setAll(added));
  }

  final void anvil(String method, Object... parameters) {
    devnet.rpc().read(method, node -> node.callOptional(method, List.of(parameters), it -> it));
  }

  /** Returns the output of a consumer's command, which must end with this code. */
  final String assay(int code, String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    line.addAll(
        line.contains("--") ? line.indexOf("--") : line.size(),
        List.of(
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=deployment.json",
            "--key=keys/consumer.key",
            "--orders=orders",
            "--json"));
    var out = new java.io.StringWriter();
    PrintWriter err = new PrintWriter(System.err, true, UTF_8);
    if (consumer(new PrintWriter(out, true), err, line.toArray(String[]::new)) != code) {
      throw new IllegalStateException(line + " failed: " + out);
    }
    return out.toString();
  }

  static String run(Map<String, String> variables, String... words) throws Exception {
    var builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(variables);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(List.of(words) + " failed.");
    }
    return output;
  }

  final void await(String what, Callable<Boolean> condition) throws Exception {
    progress.say("Waiting for " + what);
    Exception cause = null;
    for (int tries = 0; tries < 300; tries++) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (RuntimeException notYet) {
        cause = notYet;
      }
      Thread.sleep(1_000);
    }
    throw new IllegalStateException("Timed out waiting for " + what, cause);
  }

  /** Calls a private method of the release's {@code Devnet}. */
  static Object call(Devnet target, String name, Object... arguments) {
    Method method =
        Arrays.stream(Devnet.class.getDeclaredMethods())
            .filter(it -> it.getName().equals(name) && it.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  static String read(String file) throws Exception {
    return Files.readString(Path.of(file)).strip();
  }
}
