package network.assay.testchain.acceptance.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.JavaCommand;

/** An {@code assay} script with the real launcher's routes, which runs the classes under test. */
final class Launcher {
  private static final Pattern ROUTE =
      Pattern.compile("(?m)^ +([a-z][a-z |]+)\\) module=\\S+ main=(\\S+)");

  private Launcher() {}

  static Path write(Path folder) throws IOException {
    String routes =
        ROUTE
            .matcher(Files.readString(AssayHome.find().resolve("test-chain/package/commands.sh")))
            .results()
            .map(route -> "  " + route.group(1) + ") main=" + route.group(2) + " ;;\n")
            .collect(Collectors.joining());
    var java = JavaCommand.same();
    Path arguments = folder.resolve("java.args");
    Files.write(arguments, java.stream().skip(1).map(word -> '"' + word + '"').toList());
    Path script = folder.resolve("assay");
    Files.writeString(
        script,
        "#!/bin/sh\ncase $1 in\n%s  *) exec '%s' \"$@\" ;;\nesac\nexec '%s' '@%s' -Dassay.launcher=\"$0\" \"$main\" \"$@\"\n"
            .formatted(routes, AssayHome.find().resolve("assay"), java.getFirst(), arguments));
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }
}
