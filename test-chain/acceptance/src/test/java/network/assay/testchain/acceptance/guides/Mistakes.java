package network.assay.testchain.acceptance.guides;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import tools.jackson.databind.JsonNode;

/** Makes the mistakes of {@code mistakes.txt} on a development network, and checks each message. */
record Mistakes(Terminal user) {
  private static final String SECRET = "11".repeat(32);
  private static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";

  /** A stack trace, a Java type, a raw revert, the whole help, or a key. */
  private static final List<String> UNREADABLE =
      List.of("\tat ", "java.", "Exception", "ERC20", "conmon", "Usage:", SECRET);

  void checkAll() throws Exception {
    prepareFiles();
    preparePurchases();
    user.set("DOWN", "http://127.0.0.1:" + freePort());
    List<String> lines = table();
    SoftAssertions all = new SoftAssertions();
    for (int at = 0; at < lines.size(); at += 2) {
      String command = lines.get(at);
      all.assertThat(user.run("(" + command + ") || true"))
          .as(command)
          .contains(lines.get(at + 1).strip().split(" \\| "))
          .doesNotContain(UNREADABLE);
    }
    all.assertThat(lines).hasSize(2 * 110);
    all.assertAll();
  }

  private void prepareFiles() throws Exception {
    user.set("SECRET", "0x" + SECRET).set("ADDRESS", "0x" + "33".repeat(20)).set("MODEL", MODEL);
    user.run(
        """
        umask 077
        mkdir other
        cp "$ASSAY_KEY_FILE" wallet.key
        echo 'A passage.' >a.txt
        echo secret >password.txt
        echo test test test test test test test test test test test junk >phrase.key
        echo '{"model":"'$MODEL'","max_tokens":8,"messages":[{"role":"user","content":"Hi"}]}' >chat.json
        ./assay wallet new --key locked.key --password-file password.txt
        ./assay wallet new --key empty.key
        install -m 644 empty.key open.key
        """);
  }

  private void preparePurchases() throws Exception {
    int port = freePort();
    user.set("TAKEN", port).set("EMPTY_PROXY", "http://127.0.0.1:" + port);
    user.start("./assay proxy --key empty.key --data empty --port $TAKEN", ":" + port);
    user.set("ORDER", orderHash("run --text a.txt --max-price 2"));
    JsonNode rental = user.json("rent $ASSAY_IMAGE --max-price 0.50/h --time 1h");
    user.set("RENTAL", rental.required("orderHash").asString());
    user.set("NAME", rental.required("name").asString());
  }

  private String orderHash(String command) throws Exception {
    return user.json(command).required("orderHash").asString();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static List<String> table() throws IOException {
    try (InputStream in = Mistakes.class.getResourceAsStream("/mistakes.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }
}
